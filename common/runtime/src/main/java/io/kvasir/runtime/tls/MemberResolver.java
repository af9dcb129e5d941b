package io.kvasir.runtime.tls;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.StatusOr;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The name resolution of one channel to a member. It follows the [AddressBook] as that changes.
final class MemberResolver extends NameResolver.Factory {
    private final MemberTls book;
    private final String address;

    MemberResolver(MemberTls book, String address) {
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
            unwatch = book.watch(() -> args.getSynchronizationContext().execute(this::refresh));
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
            List<InetSocketAddress> found = book.resolve(address);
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
