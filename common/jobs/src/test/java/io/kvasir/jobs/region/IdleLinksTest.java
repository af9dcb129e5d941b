package io.kvasir.jobs.region;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.jobs.Jobs;
import io.kvasir.jobs.MemoryJobStore;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.internal.v1.LinkState;
import io.kvasir.proto.internal.v1.PeerCuts;
import io.kvasir.proto.internal.v1.PeerGossipRequest;
import io.kvasir.proto.internal.v1.PeerJoinRequest;
import io.kvasir.proto.internal.v1.PeerPage;
import io.kvasir.proto.internal.v1.PeerReadRequest;
import io.kvasir.proto.internal.v1.PeerReport;
import io.kvasir.proto.internal.v1.PeerWatchRequest;
import io.kvasir.proto.internal.v1.PeerWatchResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class IdleLinksTest {
    private static final long CAUGHT_UP = 100;
    private static final long CUT = 200;

    private Instant now = Instant.ofEpochSecond(1_000_000);
    private final CountingPeer peer = new CountingPeer();
    private final Region region =
            new Region(
                    "us",
                    null,
                    null,
                    new Jobs(new MemoryJobStore(), () -> now),
                    _ -> peer,
                    Duration.ZERO);
    private final IdleLinks idle = new IdleLinks(region, "eu");
    private final List<Link> links = IntStream.range(0, 100).mapToObj(this::caughtUp).toList();
    private final List<IdleLinks.Watch> watches = links.stream().map(idle::offer).toList();

    @Test
    void linksShareEachCallAndOnlyTheWrittenOneWakes() {
        assertThat(idle.poll()).isFalse();
        idle.cut();
        assertThat(watches).noneMatch(IdleLinks.Watch::isPolled);
        peer.written = "table7";
        idle.poll();

        assertThat(peer.calls).isEqualTo(2);
        assertThat(watches).filteredOn(watch -> !watch.isPolled()).containsExactly(watches.get(7));
    }

    @Test
    void aCutAdvancesOnlyTheLinksWithoutWrites() {
        peer.written = "table0";
        idle.cut();
        watches.forEach(IdleLinks.Watch::advanceLink);
        assertThat(links).extracting(Link::caughtUpTo).startsWith(CAUGHT_UP, CUT);
    }

    @Test
    void linksOutlastOneFailedCallAndThenLagSinceTheLastResponse() {
        idle.cut();
        peer.failures = 1;
        idle.poll();
        assertThat(watches).allMatch(IdleLinks.Watch::isPolled);

        now = now.plusSeconds(14);
        assertThat(watches).allMatch(watch -> watch.isOverdueAt(region.nowMs()));
        peer.failures = 2;
        idle.poll();
        assertThat(watches).allMatch(IdleLinks.Watch::hasEnded);
        links.getFirst().resume(watches.getFirst().currentMs());
        assertThat(links.getFirst().lagMs()).isEqualTo(14_000);
    }

    @Test
    void anOlderRegionKeepsLinksActive() {
        peer.failures = Integer.MAX_VALUE;
        idle.cut();
        assertThat(watches).allMatch(IdleLinks.Watch::hasEnded);
    }

    private Link caughtUp(int number) {
        LinkState.Builder state = LinkState.newBuilder().setKeyspace(number + 1);
        state.getRouteBuilder().setTable("table" + number);
        state.addCursorsBuilder().setPosition(CAUGHT_UP).setReceived(CAUGHT_UP);
        Link link = new Link(region, state.build());
        assertThat(idle.offer(link).hasEnded()).isTrue();
        assertThat(link.advance(Bytes.EMPTY, 1)).isPresent();
        return link;
    }

    private static final class CountingPeer implements Peer {
        String written = "";
        int failures;
        int calls;

        @Override
        public PeerWatchResponse watchLogs(PeerWatchRequest request) {
            calls++;
            if (failures-- > 0) {
                throw new RequestFailedException(ErrorCode.PRECONDITION_FAILED, "no such call");
            }
            PeerWatchResponse.Builder response = PeerWatchResponse.newBuilder();
            request.getLogsList()
                    .forEach(log ->
                            response.addIdleTo(
                                    log.getRoute().getTable().equals(written) ? 0 : CUT));
            return response.build();
        }

        @Override
        public PeerPage readLog(PeerReadRequest request) {
            return PeerPage.newBuilder().setPosition(request.getAfter()).build();
        }

        @Override
        public PeerReport join(PeerJoinRequest request) {
            throw new AssertionError();
        }

        @Override
        public PeerReport gossip(PeerGossipRequest request) {
            throw new AssertionError();
        }

        @Override
        public PeerCuts cut(PeerReadRequest request) {
            throw new AssertionError();
        }

        @Override
        public PeerPage scan(PeerReadRequest request) {
            throw new AssertionError();
        }
    }
}
