package io.kvasir.router.region;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.kvasir.proto.internal.v1.RegionCard;
import io.kvasir.proto.internal.v1.StoredLinks;
import io.kvasir.router.region.CardExchange.Contact;
import io.kvasir.runtime.config.ClusterSecrets;
import java.lang.reflect.Proxy;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CardExchangeTest {
    private static final LinkCredentials EU = new LinkCredentials("eu", "secret");
    private static final RegionCard CARD =
            RegionCard.newBuilder()
                    .setRegion("eu")
                    .addSecretHashes(EU.hash())
                    .addRouters(RegionCard.Router.newBuilder().setAddress("eu.invalid:7400"))
                    .build();

    private final CardExchange cards = new CardExchange(store(), null, null, null);

    @AfterEach
    void close() {
        cards.close();
    }

    @Test
    void tellsTheOtherRegionThatCallsFailButNotWhy() {
        String refused = response(new Contact("Connection refused", ""));

        assertThat(refused).isNotEmpty().isEqualTo(response(new Contact("not a TLS record", "")));
        assertThat(response(new Contact("", ""))).isEmpty();
    }

    @Test
    void aLinkIsBrokenWhileCallsFailInEitherDirection() {
        assertThat(cards.broken()).as("before the first call").isEmpty();
        cards.record("eu", new Contact("refused", ""));
        assertThat(cards.broken()).containsExactly("eu");
        cards.record("eu", new Contact("", "refused"));
        assertThat(cards.broken()).containsExactly("eu");
        cards.record("eu", new Contact("", ""));
        assertThat(cards.broken()).isEmpty();
    }

    private String response(Contact last) {
        cards.record("eu", last);
        return cards.respond(EU, CARD).getProblem();
    }

    /// A store that has only its copy.
    private static LinkStore store() {
        StoredLinks.Builder links = StoredLinks.newBuilder();
        links.getOwnBuilder().setRegion("us");
        links.addLinksBuilder().setPeer(CARD);
        Map<String, ByteString> copy =
                new TreeMap<>(Map.of("regions", links.build().toByteString()));
        var secrets =
                (ClusterSecrets)
                        Proxy.newProxyInstance(
                                ClusterSecrets.class.getClassLoader(),
                                new Class<?>[] {ClusterSecrets.class},
                                (_, _, _) -> copy);
        var self = new LinkStore.Self("machine", "us", Optional.empty(), 7400);
        return new LinkStore(self, secrets, null, InstantSource.system());
    }
}
