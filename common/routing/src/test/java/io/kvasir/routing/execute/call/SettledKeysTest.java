package io.kvasir.routing.execute.call;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.kvasir.proto.internal.v1.ReadRequest;
import io.kvasir.proto.internal.v1.ReadResponse;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettledKeysTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("a");

    /// An empty end is the end of the range.
    @ParameterizedTest
    @CsvSource({
        "false, k, j, true", "false, k, k, true", "false, k, l, false", "false, k, '', false",
                "false, '', k, true",
        "true, k, j, false", "true, k, k, true", "true, k, l, true", "true, k, '', false",
                "true, '', k, true"
    })
    void pageIgnoresLocksOnlyIfItEndsNoLaterThanASettledPage(
            boolean backward, String settledEnd, String end, boolean ignores) {
        ReadRequest.Builder request = ReadRequest.newBuilder();
        request.getRangeBuilder().setBackward(backward);
        SettledKeys settled = new SettledKeys(request.build());
        settled.add(lockedPage(settledEnd));
        assertThat(settled.unsettled(lockedPage(end))).hasSize(ignores ? 0 : 1);
    }

    @Test
    void sharedKeyIsSettledOnlyForTheCallersThatWereAdmitted() {
        ReadRequest.Builder request = ReadRequest.newBuilder();
        request.getKeysBuilder().addKeys(KEY);
        ReadResponse.Builder shared = lockedPage("").toBuilder();
        shared.addItemsBuilder().setFound(true);
        shared.addPartialThrottlesBuilder().setAdmitted(1).getErrorBuilder();
        List<ReadResponse> parts =
                new ReadMerger(unwritten -> false)
                        .splitReply(List.of(request.build(), request.build()), shared.build());

        assertThat(parts).map(ReadResponse::getLocksCount).containsExactly(1, 0);
        assertThat(parts)
                .map(part -> {
                    SettledKeys settled = new SettledKeys(request.build());
                    settled.add(part);
                    return settled.unsettled(shared.build()).size();
                })
                .containsExactly(0, 1);
    }

    private static ReadResponse lockedPage(String end) {
        ReadResponse.Builder page =
                ReadResponse.newBuilder().setLastKey(ByteString.copyFromUtf8(end));
        page.addLocksBuilder().setKey(KEY);
        return page.build();
    }
}
