package io.kvasir.router.region;

import com.google.protobuf.ByteString;
import io.grpc.BindableService;
import io.kvasir.jobs.region.GlobalTables;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.ErrorText;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.Table;
import io.kvasir.proto.internal.v1.DropLinkRequest;
import io.kvasir.proto.internal.v1.RedeemRegionTokenRequest;
import io.kvasir.proto.internal.v1.RegionCard;
import io.kvasir.proto.internal.v1.RegionCardsGrpc;
import io.kvasir.proto.internal.v1.RegionToken;
import io.kvasir.proto.internal.v1.SelfCheck;
import io.kvasir.proto.internal.v1.StoredLinks.Link;
import io.kvasir.proto.internal.v1.StoredLinks.Token;
import io.kvasir.proto.v1.LinkedRegion;
import io.kvasir.proto.v1.RegionList;
import io.kvasir.proto.v1.UnlinkRegionResponse;
import io.kvasir.router.access.RegionAccess;
import io.kvasir.router.http.RemoteEnd;
import io.kvasir.routing.Caller;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Both sides of the commands that link and unlink the regions of `kvasir start` (decision 60).
/// Methods block, and can be repeated after any failure.
public final class RegionLinker implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RegionLinker.class);
    private static final int TABLES_NAMED_MAX = 5;

    private final LinkStore store;
    private final RegionName name;
    private final RegionAccess access;
    private final Supplier<? extends Collection<Table>> tables;
    private final CardExchange cards;

    /// Applies the stored links, and follows them until it is closed.
    public RegionLinker(
            LinkStore store,
            RegionName name,
            MultiRegion regions,
            RegionAccess access,
            Supplier<? extends Collection<Table>> tables) {
        this.store = store;
        this.name = name;
        this.access = access;
        this.tables = tables;
        cards = new CardExchange(store, regions, access, () -> name.share(store.region()));
        access.admit(header ->
                LinkCredentials.ofHeader(header)
                        .flatMap(store.copy()::authenticate)
                        .map(LinkBook::region));
        store.watch(regions::follow);
        cards.start();
    }

    /// The service that other regions call.
    public BindableService service() {
        return new RegionCardsService(this, cards);
    }

    public void check(SelfCheck.Builder check) {
        check.addAllBrokenLinks(cards.broken());
    }

    /// @param region the only one that the token links; may be empty
    public String createToken(long validSeconds, String region, Caller caller) {
        if (!region.isEmpty()) {
            RegionCards.requireName(region);
        }
        requireFinalName();
        String secret = LinkCredentials.newSecret();
        Token.Builder token = access.tokenOf(caller).setHash(RegionTokens.hash(secret, region));
        LinkBook book =
                store.edit(each -> RegionTokens.adding(each, token, validSeconds, store.now()));
        return RegionTokens.text(
                book.own(),
                store.router().orElseThrow(() -> rejected("this machine was removed")),
                secret);
    }

    public void revokeTokens() {
        var _ = store.edit(book -> book.withTokens(List.of()));
    }

    private void requireFinalName() {
        RegionCards.requireName(store.region());
        String shared = name.shared().orElse(store.region());
        LinkBook.require(
                shared.equals(store.region()),
                "the cluster's dynamodb-region is %s, but this machine still runs as %s; restart the machines first"
                        .formatted(shared, store.region()));
    }

    /// Presents a token to the cluster that made it.
    ///
    /// @param expected the region that the operator has named; may be empty
    /// @return that cluster's region
    public String link(String text, String expected) {
        RegionToken token = RegionTokens.parse(text);
        requireFinalName();
        RegionCard contacts = token.getCard();
        String region = contacts.getRegion();
        LinkBook.require(
                expected.isEmpty() || expected.equals(region),
                "the token is from region %s, not %s".formatted(region, ErrorText.value(expected)));
        ByteString hash = LinkCredentials.hash(token.getSecret());
        String fresh = LinkCredentials.newSecret();
        LinkBook book =
                store.edit(each -> {
                    LinkBook next = each.offering(contacts, hash, fresh);
                    if (expected.isEmpty() && !next.equals(each)) {
                        requireNoPast(each, region, "link");
                    }
                    return next;
                });
        Link link = book.link(region).orElseThrow();
        if (!LinkBook.isPending(link)) {
            return region;
        }
        String secret = link.getSecret();
        RegionCard peer;
        try (GrpcPeer other = new GrpcPeer(contacts, new LinkCredentials(store.region(), secret))) {
            peer = present(other, token, book.card(secret), secret.equals(fresh));
        } catch (RequestFailedException e) {
            if (e.code() == ErrorCode.PRECONDITION_FAILED) {
                var _ =
                        store.edit(each ->
                                each.link(region).equals(Optional.of(link))
                                        ? each.without(region)
                                        : each);
            }
            throw e;
        }
        var _ =
                store.edit(each -> {
                    LinkBook.require(
                            each.link(region).map(Link::getToken).equals(Optional.of(hash)),
                            "another command has just changed the link; see `kvasir region list`");
                    // An exchange may have stored this card, or a newer one, meanwhile.
                    return each.informed(peer, List.of());
                });
        return region;
    }

    /// Rejects a region that no operator here has named, if the name would restore earlier access.
    ///
    /// @param command the one with which the operator can name it
    private void requireNoPast(LinkBook book, String region, String command) {
        LinkBook.require(
                !book.stored().getLockedOutList().contains(region) && replicated(region).isEmpty(),
                "%s has unlinked %s, or has tables that a link would share with it again. To allow that, run `kvasir region %s --region %2$s` in %1$s"
                        .formatted(store.region(), region, command));
    }

    /// @param isFirst whether no earlier command can have presented this card
    /// @throws RequestFailedException with PRECONDITION_FAILED if the other cluster rejects it
    private static RegionCard present(
            GrpcPeer other, RegionToken token, RegionCard own, boolean isFirst) {
        RegionCard contacts = token.getCard();
        var request = RedeemRegionTokenRequest.newBuilder().setSecret(token.getSecret());
        boolean wasNeverSent = isFirst;
        for (int attempt = 1; ; attempt++) {
            try {
                RegionCard card =
                        other.call(
                                RegionCardsGrpc.getRedeemRegionTokenMethod(),
                                request.setCard(own).build(),
                                true);
                LinkBook.require(
                        card.getRegion().equals(contacts.getRegion())
                                && card.getCluster() == contacts.getCluster(),
                        "another region than the token's has responded");
                return RegionCards.checked(card);
            } catch (RequestFailedException e) {
                wasNeverSent &= GrpcPeer.reachedNobody(e);
                if (GrpcPeer.isTransient(e) && attempt < contacts.getRoutersCount()) {
                    continue;
                }
                LinkBook.require(
                        !wasNeverSent,
                        "%s. The token was not sent; check that this machine reaches %s, or see --region-address of `kvasir start`"
                                .formatted(
                                        e.failure().message(),
                                        String.join(", ", RegionCards.addresses(contacts))));
                throw e;
            }
        }
    }

    /// Serves the cluster that presents a token, and returns this cluster's card.
    RegionCard redeem(RedeemRegionTokenRequest request, RemoteEnd source) {
        RegionCard peer = RegionCards.checked(request.getCard());
        // A secret with a suffix would make a token for one region pass as a token for any.
        if (!LinkCredentials.isSecret(request.getSecret())) {
            throw access.rejectToken(source);
        }
        // Check the token against this router's copy first, so that a caller without a valid one
        // causes no call to the control plane.
        LinkBook copy = store.copy();
        ByteString named = RegionTokens.hash(request.getSecret(), peer.getRegion());
        boolean isNamed =
                unused(copy, named).isPresent() || redeemed(copy, named, peer).isPresent();
        ByteString hash = isNamed ? named : RegionTokens.hash(request.getSecret(), "");
        Optional<Link> earlier = redeemed(copy, hash, peer);
        if (earlier.isPresent()) {
            return copy.card(earlier.get());
        }
        Token token = unused(copy, hash).orElseThrow(() -> access.rejectToken(source));
        String secret = LinkCredentials.newSecret();
        LinkBook book =
                access.redeem(
                        token,
                        peer.getRegion(),
                        source,
                        () -> {
                            requireFinalName();
                            return store.edit(each -> {
                                if (redeemed(each, hash, peer).isPresent()) {
                                    return each;
                                }
                                if (unused(each, hash).isEmpty()) {
                                    throw access.rejectToken(source);
                                }
                                LinkBook next = each.linked(peer, hash, secret);
                                if (!isNamed) {
                                    requireNoPast(each, peer.getRegion(), "token");
                                }
                                return next;
                            });
                        });
        return book.card(book.link(peer.getRegion()).orElseThrow());
    }

    private Optional<Token> unused(LinkBook book, ByteString hash) {
        return RegionTokens.valid(book, store.now()).stream()
                .filter(each -> each.getHash().equals(hash))
                .findFirst();
    }

    /// The link that an earlier attempt of the same caller has made.
    private static Optional<Link> redeemed(LinkBook book, ByteString token, RegionCard peer) {
        return book.link(peer.getRegion())
                .filter(link -> link.getToken().equals(token))
                .filter(link ->
                        link.getPeer().getSecretHashesList().contains(peer.getSecretHashes(0)));
    }

    public UnlinkRegionResponse unlink(String region, boolean force) {
        RegionCards.requireName(region);
        var response = UnlinkRegionResponse.newBuilder().setTables(replicated(region).size());
        LinkBook current = store.read();
        Link link = current.link(region).orElse(null);
        if (link == null) {
            // The region may have dropped the link itself, and can still return with a token.
            if (force) {
                var _ = store.edit(book -> book.lockingOut(region, store.level()));
            }
            return response.build();
        }
        if (!force) {
            requireUnused(region);
        }
        // Remove the link before notifying the other region. One that is removed by force may be
        // hostile, and must not be able to delay its removal.
        if (force || LinkBook.isPending(link)) {
            var _ =
                    store.edit(book ->
                            force ? book.lockingOut(region, store.level()) : book.without(region));
            return response.setRemoved(true).setRemoteProblem(tell(link).orElse("")).build();
        }
        Optional<String> problem = tell(link);
        if (problem.isPresent()) {
            throw rejected(
                    problem.get()
                            + "; repeat the command, or add --force if the region is gone for good");
        }
        var _ = store.edit(book -> book.without(region));
        return response.setRemoved(true).build();
    }

    /// Asks the other side to remove a link, and returns why it may not have.
    private Optional<String> tell(Link link) {
        try (GrpcPeer peer =
                new GrpcPeer(
                        link.getPeer(), new LinkCredentials(store.region(), link.getSecret()))) {
            var _ =
                    peer.call(
                            RegionCardsGrpc.getDropLinkMethod(),
                            DropLinkRequest.getDefaultInstance(),
                            true);
            return Optional.empty();
        } catch (RequestFailedException e) {
            return Optional.of(e.failure().message());
        }
    }

    /// Serves the cluster that removes its link.
    void drop(LinkCredentials caller) {
        if (store.copy().authenticate(caller).isPresent()) {
            requireUnused(caller.region());
            var _ =
                    store.edit(book ->
                            book.authenticate(caller).isPresent()
                                    ? book.without(caller.region())
                                    : book);
            LOG.info("Region {} has removed its link", caller.region());
        }
    }

    private void requireUnused(String region) {
        List<String> names = replicated(region);
        LinkBook.require(
                names.isEmpty(),
                "tables of %s have a replica in %s (%s%s); first run `kvasir table replica remove TABLE %2$s` for each, with --force if that region is gone for good"
                        .formatted(
                                store.region(),
                                region,
                                String.join(", ", names.stream().limit(TABLES_NAMED_MAX).toList()),
                                names.size() > TABLES_NAMED_MAX ? ", …" : ""));
    }

    private List<String> replicated(String region) {
        return tables.get().stream()
                .filter(table -> GlobalTables.route(table, region).isPresent())
                .map(table -> table.name().value())
                .toList();
    }

    public RegionList list() {
        LinkBook book = store.checkedCopy();
        RegionList.Builder list =
                RegionList.newBuilder()
                        .setLocal(store.region())
                        .setTokens(RegionTokens.valid(book, store.now()).size());
        for (Link link : book.links()) {
            list.addRegions(
                    LinkedRegion.newBuilder()
                            .setName(LinkBook.region(link))
                            .addAllAddresses(RegionCards.addresses(link.getPeer()))
                            .setTables(replicated(LinkBook.region(link)).size())
                            .setRotating(book.isRotating(link))
                            .setProblem(problem(link)));
        }
        return list.build();
    }

    private String problem(Link link) {
        String region = LinkBook.region(link);
        CardExchange.Contact contact = cards.contact(region);
        if (LinkBook.isPending(link)) {
            return "`kvasir region link` did not finish; repeat it, or unlink the region";
        }
        return contact.inbound().isEmpty()
                ? contact.outbound()
                : region + " cannot call this region: " + contact.inbound();
    }

    private static RequestFailedException rejected(String reason) {
        return new RequestFailedException(ErrorCode.PRECONDITION_FAILED, reason);
    }

    @Override
    public void close() {
        cards.close();
    }
}
