package io.kvasir.router.region;

import io.kvasir.model.error.ErrorText;
import io.kvasir.proto.Errors;
import io.kvasir.proto.internal.v1.ExchangeCardsResponse;
import io.kvasir.proto.internal.v1.RegionCard;
import io.kvasir.proto.internal.v1.RegionCardsGrpc;
import io.kvasir.proto.internal.v1.StoredLinks.Link;
import io.kvasir.proto.internal.v1.StoredLinks.Token;
import io.kvasir.router.access.RegionAccess;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The loop in which a router keeps its cluster's card current, and exchanges it with each linked
/// region. Without links and tokens, it calls nobody. [LinkBook] has the rules.
final class CardExchange implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CardExchange.class);
    private static final Duration PERIOD = Duration.ofSeconds(2);
    private static final Contact NONE = new Contact("no call has completed yet", "");
    private static final Contact WORKING = new Contact("", "");

    /// The text that another region gets in place of the reason why calls to it fail. Its card can
    /// name any address, so the real reason would let it scan ports through this router.
    private static final String UNDISCLOSED = "`kvasir region list` shows the reason there";

    private final LinkStore store;
    private final MultiRegion regions;
    private final RegionAccess access;
    private final Runnable shareName;
    private final Map<String, Contact> contacts = new ConcurrentHashMap<>();
    private final Set<String> inFlight = ConcurrentHashMap.newKeySet();
    private final ExecutorService threads =
            Executors.newThreadPerTaskExecutor(
                    Thread.ofVirtual().name("kvasir-region-cards-", 0).factory());
    private int removalsSeen = -1;
    private String loggedProblem = "";

    /// The problems of the last exchange, each empty if there was none.
    ///
    /// @param inbound what the other region said of its own calls
    record Contact(String outbound, String inbound) {}

    /// @param shareName makes this router's region that of the cluster's future machines
    CardExchange(LinkStore store, MultiRegion regions, RegionAccess access, Runnable shareName) {
        this.access = access;
        this.store = store;
        this.regions = regions;
        this.shareName = shareName;
    }

    void start() {
        var _ =
                threads.submit(() -> {
                    while (!threads.isShutdown()) {
                        round();
                        Thread.sleep(PERIOD);
                    }
                    return true;
                });
    }

    Contact contact(String region) {
        return contacts.getOrDefault(region, NONE);
    }

    /// The regions whose last exchange showed a problem in either direction.
    List<String> broken() {
        return store.copy().links().stream()
                .map(LinkBook::region)
                .filter(region -> !contacts.getOrDefault(region, WORKING).equals(WORKING))
                .toList();
    }

    private void round() {
        LinkBook book = store.copy();
        contacts.keySet().removeIf(region -> book.link(region).isEmpty());
        if (book.links().isEmpty() && RegionTokens.valid(book, store.now()).isEmpty()) {
            return;
        }
        for (Link link : book.links()) {
            // A region that does not respond must not hold up the others.
            if (inFlight.add(LinkBook.region(link))) {
                threads.execute(() -> exchange(book, link));
            }
        }
        try {
            maintain(book);
            loggedProblem = "";
        } catch (RuntimeException e) {
            String problem = Errors.of(e).message();
            if (!problem.equals(loggedProblem) && !threads.isShutdown()) {
                LOG.warn("Cannot update the links to other regions: {}", problem);
            }
            loggedProblem = problem;
        }
    }

    private void maintain(LinkBook book) {
        // A removed machine can read the secrets until the members have the new list, which takes
        // them a second. So new secrets are made only in the round after the one that first sees
        // the removal.
        int settled = removalsSeen;
        // Delete the tokens whose creator's key is gone. Otherwise the import of an old users file
        // could bring the key back, and make them valid again.
        List<Token> ended =
                book.stored().getTokensList().stream().filter(access::hasLostItsKey).toList();
        UnaryOperator<LinkBook> change =
                each ->
                        each.own().getRemovals() == settled
                                ? each.withoutTokens(ended::contains)
                                        .rotated(LinkCredentials::newSecret)
                                : each;
        LinkBook refreshed = store.refreshed(book);
        removalsSeen = refreshed.own().getRemovals();
        if (!change.apply(refreshed).equals(book)) {
            var _ = store.edit(change);
        }
        if (!book.links().stream().allMatch(LinkBook::isPending)) {
            shareName.run();
        }
    }

    private void exchange(LinkBook book, Link link) {
        String region = LinkBook.region(link);
        try {
            ExchangeCardsResponse response = call(link, book.card(link));
            RegionCard card = RegionCards.checked(response.getCard());
            LinkBook.require(card.getRegion().equals(region), "another region has responded");
            // Fail only if the leader's book shows the conflict too, because this router's copy may
            // just be behind.
            LinkBook.require(
                    !book.isOverruled(region, response.getStored())
                            || !store.read().isOverruled(region, response.getStored()),
                    region
                            + " has machines or secrets for this region that are not its own, perhaps from a removed machine; run `kvasir region unlink --force` in both regions, and link them again");
            // Ignore the response if the link has been removed or replaced during the call.
            UnaryOperator<LinkBook> inform =
                    each ->
                            each.link(region).filter(now -> isSameLink(link, now)).isPresent()
                                    ? each.informed(
                                            card, response.getStored().getSecretHashesList())
                                    : each;
            if (!inform.apply(store.copy()).equals(store.copy())) {
                var _ = store.edit(inform);
            }
            record(region, new Contact("", ErrorText.line(ErrorText.value(response.getProblem()))));
        } catch (RuntimeException e) {
            record(region, new Contact(Errors.of(e).message(), ""));
        } finally {
            inFlight.remove(region);
        }
    }

    private ExchangeCardsResponse call(Link link, RegionCard own) {
        var method = RegionCardsGrpc.getExchangeCardsMethod();
        if (!LinkBook.isPending(link)) {
            return regions.peer(LinkBook.region(link)).call(method, own, false);
        }
        var credentials = new LinkCredentials(store.region(), link.getSecret());
        try (GrpcPeer peer = new GrpcPeer(link.getPeer(), credentials)) {
            return peer.call(method, own, false);
        }
    }

    private static boolean isSameLink(Link before, Link now) {
        return before.getToken().equals(now.getToken());
    }

    void record(String region, Contact contact) {
        Contact before = contact(region);
        contacts.put(region, contact);
        if (threads.isShutdown()) {
            return;
        }
        if (before.outbound.isEmpty() && !contact.outbound.isEmpty()) {
            LOG.warn("The link to {} fails: {}", region, contact.outbound);
        } else if (!before.outbound.isEmpty() && contact.outbound.isEmpty()) {
            LOG.info("The link to {} works", region);
        }
    }

    /// Serves another region's exchange.
    ExchangeCardsResponse respond(LinkCredentials caller, RegionCard card) {
        UnaryOperator<LinkBook> inform =
                each -> {
                    Link link = each.authenticate(caller).orElseThrow(RegionCardsService::unknown);
                    LinkBook.require(
                            LinkBook.region(link).equals(card.getRegion()),
                            "the card is that of another region");
                    return each.informed(RegionCards.checked(card), List.of());
                };
        LinkBook book = store.copy();
        if (!inform.apply(book).equals(book)) {
            book = store.edit(inform);
        }
        Link link = book.link(caller.region()).orElseThrow();
        return ExchangeCardsResponse.newBuilder()
                .setCard(book.card(link))
                .setStored(link.getPeer())
                .setProblem(contact(caller.region()).outbound.isEmpty() ? "" : UNDISCLOSED)
                .build();
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
