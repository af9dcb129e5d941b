package io.kvasir.router.region;

import com.google.protobuf.ByteString;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.internal.v1.Machine;
import io.kvasir.proto.internal.v1.MemberList;
import io.kvasir.proto.internal.v1.RegionCard;
import io.kvasir.proto.internal.v1.StoredLinks;
import io.kvasir.proto.internal.v1.StoredLinks.Link;
import io.kvasir.proto.v1.MachineStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// A cluster's links to other regions, and the rules for changing them (decision 60). It has no
/// effects.
///
/// Two clusters must keep finding and recognizing each other while both replace their machines, and
/// a removed machine must lose its access although it knew all secrets. Each side therefore stores
/// the other's *card*, and they keep sending each other their current ones. A link is in one of
/// these states:
///
/// - *Pending*: this cluster has presented a token, and does not know the outcome. It has the
///   token's card, which has no hashes, so it admits no calls.
/// - *Linked*: it has a card from the other cluster, and calls with one secret.
/// - *Rotating*: it has made the next secret, and its card lists the hashes of both.
///
/// Invariants:
///
/// - No two links have the same region, and none has this cluster's.
/// - A cluster switches to a secret only after the other side has stored its hash.
/// - A token never replaces a link. Its holder can claim any name and cluster id, and would get the
///   tables that this cluster shares with that region. For the same reason, a region that was
///   unlinked by force, or that tables still list, is linked only if an operator here names it.
///
/// Example: `eu` removes a machine. Its card no longer has that key, and counts one removal more.
/// It makes a second secret, and `us` stores the card. `eu` then switches, and its next card drops
/// the first hash. `us` has seen the higher count, and replaces its own secret in the same way.
record LinkBook(StoredLinks stored) {
    static final LinkBook EMPTY = new LinkBook(StoredLinks.getDefaultInstance());

    /// A table has at most 16 replicas.
    private static final int LINKS_MAX = 15;

    private static final int LOCKED_OUT_MAX = 100;

    RegionCard own() {
        return stored.getOwn();
    }

    List<Link> links() {
        return stored.getLinksList();
    }

    Optional<Link> link(String region) {
        return links().stream().filter(each -> region(each).equals(region)).findFirst();
    }

    static String region(Link link) {
        return link.getPeer().getRegion();
    }

    static boolean isPending(Link link) {
        return link.getPeer().getSecretHashesCount() == 0;
    }

    boolean isRotating(Link link) {
        return !link.getNextSecret().isEmpty() || link.getRemovals() != removals(link.getPeer());
    }

    int removals(RegionCard peer) {
        return own().getRemovals() + peer.getRemovals();
    }

    /// The link that a caller's credentials belong to.
    Optional<Link> authenticate(LinkCredentials caller) {
        return link(caller.region())
                .filter(link -> link.getPeer().getSecretHashesList().contains(caller.hash()));
    }

    /// This cluster's card for one link.
    RegionCard card(Link link) {
        return link.getNextSecret().isEmpty()
                ? card(link.getSecret())
                : card(link.getSecret()).toBuilder()
                        .addSecretHashes(LinkCredentials.hash(link.getNextSecret()))
                        .build();
    }

    RegionCard card(String secret) {
        return own().toBuilder().addSecretHashes(LinkCredentials.hash(secret)).build();
    }

    /// Brings this cluster's card up to date, and revokes the tokens if a machine was removed or
    /// the region renamed.
    ///
    /// @param region the name that the calling router runs with
    /// @param self that router; empty if it is no longer a member
    LinkBook refreshed(String region, MemberList members, Optional<RegionCard.Router> self) {
        requireNamed(region);
        List<ByteString> keys =
                members.getMachinesList().stream()
                        .filter(each -> each.getState() != MachineStatus.State.REMOVED)
                        .map(Machine::getKey)
                        .toList();
        List<RegionCard.Router> routers = new ArrayList<>(own().getRoutersList());
        self.filter(router -> !routers.contains(router))
                .ifPresent(router -> {
                    routers.removeIf(each -> each.getId().equals(router.getId()));
                    routers.add(router);
                });
        routers.removeIf(each -> !keys.contains(each.getKey()));
        RegionCard next =
                own().toBuilder()
                        .setRegion(region)
                        .setCluster(members.getCluster())
                        .setRemovals(members.getMachinesMade() - keys.size())
                        .clearRouters()
                        .addAllRouters(routers.stream().limit(RegionCards.ROUTERS_MAX).toList())
                        .build();
        StoredLinks.Builder changed = stored.toBuilder().setOwn(next);
        if (next.getRemovals() != own().getRemovals() || !region.equals(own().getRegion())) {
            changed.clearTokens();
        }
        return new LinkBook(changed.build());
    }

    void requireNamed(String region) {
        require(
                links().isEmpty() || own().getRegion().equals(region),
                "this machine runs as region %s, but its cluster is linked as %s; run `kvasir setting set dynamodb-region=%2$s`, and restart the machine"
                        .formatted(region, own().getRegion()));
    }

    /// Makes the next secret of each link whose newest one a removed machine may know.
    LinkBook rotated(Supplier<String> secrets) {
        LinkBook book = this;
        for (Link link : links()) {
            if (!isPending(link) && link.getRemovals() != removals(link.getPeer())) {
                book =
                        book.with(
                                link.toBuilder()
                                        .setNextSecret(secrets.get())
                                        .setRemovals(removals(link.getPeer())));
            }
        }
        return book;
    }

    /// Takes the card of a linked cluster, if it is newer and says something new.
    ///
    /// @param accepted the hashes of this cluster's secrets that the other is known to have stored
    LinkBook informed(RegionCard card, List<ByteString> accepted) {
        Link link = link(card.getRegion()).orElse(null);
        if (link == null || link.getPeer().getCluster() != card.getCluster()) {
            return this;
        }
        Link.Builder next = link.toBuilder();
        RegionCard known = link.getPeer();
        // Store the card only if its content differs too. Storing it raises the version of this
        // side's own card, so the two sides would otherwise update each other for ever.
        if ((isPending(link) || card.getVersion() > known.getVersion())
                && !haveSameContent(card, known)) {
            next.setPeer(card);
        }
        if (!link.getNextSecret().isEmpty()
                && accepted.contains(LinkCredentials.hash(link.getNextSecret()))) {
            next.setSecret(link.getNextSecret()).clearNextSecret();
        }
        return with(next);
    }

    /// Whether the card that a region holds for this cluster differs from the real one, and has at
    /// least the same version. The real card then cannot replace it.
    boolean isOverruled(String region, RegionCard held) {
        return link(region)
                .map(this::card)
                .filter(own -> own.getVersion() <= held.getVersion() && !haveSameContent(own, held))
                .isPresent();
    }

    private static boolean haveSameContent(RegionCard one, RegionCard other) {
        return one.toBuilder().setVersion(other.getVersion()).build().equals(other);
    }

    /// Stores a pending link before this cluster presents a token. If an earlier attempt left a
    /// pending link to the same cluster, its secret is kept. If this token has already linked the
    /// two, nothing changes.
    LinkBook offering(RegionCard peer, ByteString token, String secret) {
        requireLinkable(peer);
        Optional<Link> known = link(peer.getRegion());
        if (known.isPresent() && !isPending(known.get())) {
            require(known.get().getToken().equals(token), alreadyLinked(peer));
            return this;
        }
        Optional<Link> earlier =
                known.filter(link -> link.getPeer().getCluster() == peer.getCluster());
        return with(
                Link.newBuilder()
                        .setPeer(peer.toBuilder().clearSecretHashes())
                        .setToken(token)
                        .setSecret(earlier.map(Link::getSecret).orElse(secret))
                        .setRemovals(earlier.map(Link::getRemovals).orElse(removals(peer))));
    }

    /// Replaces one of this cluster's tokens with a link to the cluster that presents it.
    LinkBook linked(RegionCard peer, ByteString token, String secret) {
        requireLinkable(peer);
        require(link(peer.getRegion()).isEmpty(), alreadyLinked(peer));
        return withoutTokens(each -> each.getHash().equals(token))
                .with(
                        Link.newBuilder()
                                .setPeer(peer)
                                .setToken(token)
                                .setSecret(secret)
                                .setRemovals(removals(peer)));
    }

    private String alreadyLinked(RegionCard peer) {
        return "%s already has a link to %s. To replace it, run `kvasir region unlink %2$s --force` in %1$s, and use a new token. If two clusters have that name, rename the new one with `kvasir setting set dynamodb-region=NAME`"
                .formatted(own().getRegion(), peer.getRegion());
    }

    private void requireLinkable(RegionCard peer) {
        String name = peer.getRegion();
        require(
                peer.getCluster() != own().getCluster(),
                "the token is from this cluster; use it on the other one");
        require(
                !name.equals(own().getRegion()),
                "both clusters are region %s. Rename one with `kvasir setting set dynamodb-region=NAME`, and restart its machines one at a time. Its ARNs change, so first update the policies and clients that name %1$s"
                        .formatted(name));
        require(
                link(name).isPresent() || links().size() < LINKS_MAX,
                own().getRegion() + " has " + LINKS_MAX + " links, which is the limit");
    }

    LinkBook without(String region) {
        return withLinks(links().stream().filter(each -> !region(each).equals(region)).toList());
    }

    /// Also revokes the tokens, because the region may have one.
    LinkBook lockingOut(String region, Level level) {
        StoredLinks.Builder next = without(region).stored.toBuilder().clearTokens();
        if (level.has(Level.LOCKED_OUT_REGIONS)) {
            next.clearLockedOut()
                    .addAllLockedOut(
                            Stream.concat(Stream.of(region), stored.getLockedOutList().stream())
                                    .distinct()
                                    .limit(LOCKED_OUT_MAX)
                                    .toList());
        }
        return new LinkBook(next.build());
    }

    LinkBook withoutTokens(Predicate<StoredLinks.Token> ended) {
        return withTokens(stored.getTokensList().stream().filter(ended.negate()).toList());
    }

    LinkBook withTokens(List<StoredLinks.Token> tokens) {
        return new LinkBook(stored.toBuilder().clearTokens().addAllTokens(tokens).build());
    }

    private LinkBook with(Link.Builder link) {
        List<Link> links = new ArrayList<>(without(link.getPeer().getRegion()).links());
        links.add(link.build());
        links.sort(Comparator.comparing(LinkBook::region));
        return withLinks(links);
    }

    private LinkBook withLinks(List<Link> links) {
        return new LinkBook(stored.toBuilder().clearLinks().addAllLinks(links).build());
    }

    static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new RequestFailedException(ErrorCode.PRECONDITION_FAILED, otherwise);
        }
    }

    /// Omits the secrets.
    @Override
    public String toString() {
        return own().getRegion() + " " + links().stream().map(LinkBook::region).toList();
    }
}
