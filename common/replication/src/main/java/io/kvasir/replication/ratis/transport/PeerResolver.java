package io.kvasir.replication.ratis.transport;

import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import org.apache.ratis.thirdparty.io.grpc.EquivalentAddressGroup;
import org.apache.ratis.thirdparty.io.grpc.NameResolver;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusOr;
import org.jspecify.annotations.Nullable;

/// The name resolution of one channel to a peer, by [PeerTls.Routes]. Ratis shades its gRPC, so the
/// other channels' resolver cannot be used here.
final class PeerResolver extends NameResolver.Factory {
    private final PeerTls.Routes book;
    private final String address;

    PeerResolver(PeerTls.Routes book, String address) {
        this.book = book;
        this.address = address;
    }

    @Override
    public String getDefaultScheme() {
        return "dns";
    }

    @Override
    public NameResolver newNameResolver(URI target, NameResolver.Args args) {
        return new Resolver(args);
    }

    /// Only the channel's synchronization context uses its fields.
    private final class Resolver extends NameResolver {
        private final Args args;
        private @Nullable Listener2 listener;
        private Runnable unwatch = () -> {};
        private List<InetSocketAddress> reported = List.of();
        private boolean isResolving;
        private boolean isOutdated;

        Resolver(Args args) {
            this.args = args;
        }

        @Override
        public String getServiceAuthority() {
            return address;
        }

        @Override
        public void start(Listener2 channel) {
            listener = channel;
            unwatch =
                    book.watch()
                            .apply(() -> args.getSynchronizationContext().execute(this::refresh));
            refresh();
        }

        @Override
        public void refresh() {
            isOutdated = isResolving;
            if (!isResolving && listener != null) {
                isResolving = true;
                Objects.requireNonNull(args.getOffloadExecutor()).execute(this::resolve);
            }
        }

        private void resolve() {
            List<InetSocketAddress> found = book.resolve().apply(address);
            args.getSynchronizationContext().execute(() -> report(found));
        }

        /// During an outage of DNS, the channel keeps its addresses.
        private void report(List<InetSocketAddress> found) {
            isResolving = false;
            if (listener == null) {
                return;
            }
            if (!found.isEmpty() && !found.equals(reported)) {
                reported = found;
                var groups = found.stream().map(EquivalentAddressGroup::new).toList();
                var _ =
                        listener.onResult2(
                                ResolutionResult.newBuilder()
                                        .setAddressesOrError(StatusOr.fromValue(groups))
                                        .build());
            } else if (reported.isEmpty()) {
                listener.onError(Status.UNAVAILABLE.withDescription("cannot resolve " + address));
            }
            if (isOutdated) {
                refresh();
            }
        }

        @Override
        public void shutdown() {
            listener = null;
            unwatch.run();
        }
    }
}
