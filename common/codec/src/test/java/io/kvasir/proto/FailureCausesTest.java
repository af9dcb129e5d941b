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
                    NO_CREDENTIALS | PERMISSION_DENIED | User: arn:aws:iam::000000000000:user/anonymous is not authorized to perform: dynamodb:GetItem on resource: *
                    EMPTY_KEY | INVALID_ARGUMENT | One or more parameter values are not valid. The AttributeValue for a key attribute cannot contain an empty string value. Key: id
                    NONE | PERMISSION_DENIED | User: arn:aws:iam::000000000000:user/anonymous2 is not authorized to perform: dynamodb:GetItem on resource: *
                    NONE | INVALID_ARGUMENT | the limit of one log entry
                    """)
    void understandsServersThatSendNoCause(FailureCause cause, ErrorCode code, String message) {
        ErrorDetail old =
                ErrorDetail.newBuilder().setCode(code.number()).setMessage(message).build();

        assertThat(Errors.fromWire(old).cause()).isEqualTo(cause);
    }

    @Test
    void theCauseOfALaterReleaseIsNone() {
        assertThat(
                        Errors.fromWire(ErrorDetail.newBuilder().setCode(1).setCause(99).build())
                                .cause())
                .isEqualTo(FailureCause.NONE);
    }
}
