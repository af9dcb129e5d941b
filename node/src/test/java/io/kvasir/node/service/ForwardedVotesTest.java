package io.kvasir.node.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.proto.internal.v1.ForwardedVote;
import io.kvasir.proto.internal.v1.PipelineRequests;
import io.kvasir.proto.internal.v1.ReadRequest;
import java.security.GeneralSecurityException;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.Test;

final class ForwardedVotesTest {
    private static final ReadRequest PLAIN = ReadRequest.newBuilder().setWithExpired(true).build();

    private final SSLSession session = SSLContext.getDefault().createSSLEngine().getSession();

    ForwardedVotesTest() throws GeneralSecurityException {}

    @Test
    void aMemberVotesOnlyForItself() {
        var sender = new ForwardedVotes(_ -> Optional.of("m1")).new Sender(session);

        assertThat(sender.withOwnVotes(voted("m1.a"))).isEqualTo(voted("m1.a"));
        assertThat(sender.withOwnVotes(voted("m12.a"))).isEqualTo(PLAIN);
        assertThat(sender.withOwnVotes(pipelined(voted("m2.a"), voted("m1.a"), voted(""))))
                .isEqualTo(pipelined(PLAIN, voted("m1.a"), PLAIN));
    }

    @Test
    void otherCallersHaveNoVote() {
        var stranger = new ForwardedVotes(_ -> Optional.empty()).new Sender(session);
        var plainText = new ForwardedVotes(_ -> Optional.of("m1")).new Sender(null);

        assertThat(stranger.withOwnVotes(voted("m1.a"))).isEqualTo(PLAIN);
        assertThat(plainText.withOwnVotes(voted("m1.a"))).isEqualTo(PLAIN);
    }

    private static ReadRequest voted(String voter) {
        return PLAIN.toBuilder().setVote(ForwardedVote.newBuilder().setVoter(voter)).build();
    }

    private static PipelineRequests pipelined(ReadRequest... reads) {
        PipelineRequests.Builder requests = PipelineRequests.newBuilder();
        for (ReadRequest read : reads) {
            requests.addRequestsBuilder().setRead(read);
        }
        return requests.build();
    }
}
