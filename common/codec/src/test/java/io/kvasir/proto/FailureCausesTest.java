package io.kvasir.proto;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.FailureCause;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.proto.v1.ErrorDetail;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class FailureCausesTest {
    @ParameterizedTest
    @EnumSource
    void aCauseArrivesWhateverTheMessageSays(FailureCause cause) {
        RequestFailure sent = Errors.of(new InvalidArgumentException(cause, "first words"));

        assertThat(Errors.fromStatus(Errors.toStatus(sent.withMessage("other words"))))
                .map(RequestFailure::cause)
                .contains(cause);
    }

    /// The messages are those of 0.5.0.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    ENTRY_TOO_LARGE | LIMIT_EXCEEDED | the write and its index, stream and token records exceed 524288 bytes, the limit of one log entry; nothing happened
                    OPERAND_TYPE | INVALID_ARGUMENT | An operand in the update expression has an incorrect data type
                    EMPTY_KEY | INVALID_ARGUMENT | One or more parameter values are not valid. The AttributeValue for a key attribute cannot contain an empty string value. Key: id
                    NONE | INVALID_ARGUMENT | the limit of one log entry
                    """)
    void recognizesTheCauseOfAStoredOutcome(FailureCause cause, ErrorCode code, String message) {
        assertThat(FailureCause.ofReleasedText(code, message)).isEqualTo(cause);
    }

    @Test
    void recognizesAFailedCallBackOfTheLastRelease() {
        ErrorDetail released =
                ErrorDetail.newBuilder()
                        .setCode(ErrorCode.PRECONDITION_FAILED.number())
                        .setMessage(
                                "the cluster cannot reach this process at db1, on the ports [7501]")
                        .build();

        assertThat(Errors.fromWire(released).cause()).isEqualTo(FailureCause.UNREACHABLE);
    }

    @Test
    void theCauseOfALaterReleaseIsNone() {
        assertThat(
                        Errors.fromWire(ErrorDetail.newBuilder().setCode(1).setCause(99).build())
                                .cause())
                .isEqualTo(FailureCause.NONE);
    }
}
