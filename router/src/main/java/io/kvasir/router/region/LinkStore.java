package io.kvasir.router.region;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Deadline;
import io.kvasir.jobs.region.Region;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.MachineAddresses;
import io.kvasir.proto.internal.v1.EnrollmentGrpc;
import io.kvasir.proto.internal.v1.MemberList;
import io.kvasir.proto.internal.v1.MemberUpdate;
import io.kvasir.proto.internal.v1.RefreshRequest;
import io.kvasir.proto.internal.v1.RegionCard;
import io.kvasir.proto.internal.v1.StoredLinks;
import io.kvasir.proto.v1.MachineStatus;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.control.ControlPlaneClient;
import io.kvasir.runtime.config.ClusterSecrets;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/// One router's access to its cluster's [LinkBook], which is an entry of the cluster's secrets.
public final class LinkStore {
    private static final String ENTRY = "regions";
    private static final int ATTEMPTS_MAX = 20;

    private final Self self;
    private final ClusterSecrets secrets;
    private final ControlPlaneClient controlPlane;
    private final InstantSource clock;
    private volatile LinkBook copy;
    private volatile Level level = Level.MINIMUM;
    private volatile MemberList members = MemberList.getDefaultInstance();

    /// The router.
    ///
    /// @param id that of its machine
    /// @param address where other regions reach it; empty for its machine's host and `grpcPort`
    public record Self(String id, String region, Optional<String> address, int grpcPort) {}

    public LinkStore(
            Self self,
            ClusterSecrets secrets,
            ControlPlaneClient controlPlane,
            InstantSource clock) {
        this.self = self;
        this.secrets = secrets;
        this.controlPlane = controlPlane;
        this.clock = clock;
        copy = book(secrets.copy());
    }

    /// The name that a cluster's region must keep, if it has links.
    static Optional<String> linkedAs(ClusterSecrets secrets) {
        return Optional.of(book(secrets.copy()))
                .filter(book -> !book.links().isEmpty())
                .map(book -> book.own().getRegion());
    }

    /// Whether the cluster has ever had a token or a link.
    static boolean wasUsed(ClusterSecrets secrets) {
        return secrets.copy().containsKey(ENTRY);
    }

    private static LinkBook book(Map<String, ByteString> entries) {
        try {
            return new LinkBook(
                    StoredLinks.parseFrom(entries.getOrDefault(ENTRY, ByteString.EMPTY)));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the stored links to other regions are corrupt", e);
        }
    }

    String region() {
        return self.region;
    }

    Instant now() {
        return clock.instant();
    }

    /// Calls the watcher now, and after each change of [#copy]. Called once.
    void watch(Consumer<LinkBook> watcher) {
        watcher.accept(copy());
        secrets.watch(entries -> {
            copy = book(entries);
            watcher.accept(copy());
        });
    }

    /// This router's copy. It is empty if the router runs under another name than its cluster is
    /// linked with, because other regions would attribute its writes wrongly.
    LinkBook copy() {
        LinkBook book = copy;
        return book.own().getRegion().equals(self.region) ? book : LinkBook.EMPTY;
    }

    /// Like [#copy], but fails instead of hiding links.
    LinkBook checkedCopy() {
        copy.requireNamed(self.region);
        return copy();
    }

    /// The leader's book. Blocks.
    LinkBook read() {
        return book(secrets.read(Region.TIMEOUT));
    }

    /// Changes the leader's book atomically, after bringing this cluster's card up to date. Blocks
    /// until the routers have the result, or for a few seconds.
    ///
    /// @param change may be called more than once
    LinkBook edit(UnaryOperator<LinkBook> change) {
        for (int attempt = 1; ; attempt++) {
            Map<String, ByteString> entries = secrets.read(Region.TIMEOUT);
            LinkBook before = book(entries);
            // The members are read last, so they are no older than those that the book has.
            LinkBook changed = change.apply(refreshed(before));
            if (changed.equals(before)) {
                return before;
            }
            StoredLinks.Builder next = changed.stored().toBuilder();
            // The version is at least the current time, so that it still increases after a recovery
            // that has lost the last change.
            next.getOwnBuilder()
                    .setVersion(Math.max(before.own().getVersion() + 1, clock.millis()));
            try {
                var _ =
                        secrets.replace(
                                ENTRY,
                                Optional.ofNullable(entries.get(ENTRY)),
                                Optional.of(next.build().toByteString()),
                                Region.TIMEOUT);
                return new LinkBook(next.build());
            } catch (RequestFailedException e) {
                if (e.code() != ErrorCode.CONDITION_FAILED || attempt == ATTEMPTS_MAX) {
                    throw e;
                }
            }
        }
    }

    /// The book with the members that the control planes' leader has now. Blocks.
    LinkBook refreshed(LinkBook book) {
        MemberList known = members;
        MemberUpdate update =
                DataPlane.await(
                        controlPlane.call(
                                EnrollmentGrpc.getRefreshMethod(),
                                RefreshRequest.newBuilder().setVersion(known.getVersion()).build(),
                                false,
                                Deadline.after(Region.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)));
        MemberList current = update.hasMembers() ? update.getMembers() : known;
        members = current;
        level = Level.ofWire(update.getLevel());
        return book.refreshed(self.region, current, router(current));
    }

    /// The cluster's level as of the last [#refreshed].
    Level level() {
        return level;
    }

    /// This router as of the last [#refreshed]; empty if its machine was removed.
    Optional<RegionCard.Router> router() {
        return router(members);
    }

    private Optional<RegionCard.Router> router(MemberList list) {
        return list.getMachinesList().stream()
                .filter(each -> each.getId().equals(self.id))
                .filter(each -> each.getState() != MachineStatus.State.REMOVED)
                .findFirst()
                .map(machine ->
                        RegionCard.Router.newBuilder()
                                .setId(self.id)
                                .setKey(machine.getKey())
                                .setAddress(address(MachineAddresses.current(machine).getHost()))
                                .build());
    }

    private String address(String host) {
        return self.address.orElseGet(() -> MachineAddresses.withPort(host, self.grpcPort));
    }
}
