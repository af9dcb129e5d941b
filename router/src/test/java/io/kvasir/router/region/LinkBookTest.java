package io.kvasir.router.region;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.kvasir.model.cluster.Level;
import io.kvasir.proto.internal.v1.MemberList;
import io.kvasir.proto.internal.v1.RegionCard;
import io.kvasir.proto.internal.v1.StoredLinks;
import io.kvasir.proto.internal.v1.StoredLinks.Link;
import io.kvasir.proto.v1.MachineStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LinkBookTest {
    private static final ByteString TOKEN = ByteString.copyFromUtf8("token");
    private static final ByteString NEW_TOKEN = ByteString.copyFromUtf8("new token");
    private static final Instant NOW = Instant.parse("2027-01-01T00:00:00Z");

    private final RegionCard eu = card(2, 10, "first");
    private final LinkBook us = onMachine(LinkBook.EMPTY, 1).linked(eu, TOKEN, "old");

    private static RegionCard card(long cluster, long version, String secret) {
        return RegionCard.newBuilder()
                .setRegion("eu")
                .setCluster(cluster)
                .setVersion(version)
                .addSecretHashes(LinkCredentials.hash(secret))
                .build();
    }

    /// The book after all machines before this one were removed.
    private static LinkBook onMachine(LinkBook book, int number) {
        ByteString key = ByteString.copyFromUtf8("key-" + number);
        MemberList.Builder members = MemberList.newBuilder().setCluster(1).setMachinesMade(number);
        members.addMachinesBuilder().setKey(key).setState(MachineStatus.State.ACTIVE);
        var router = RegionCard.Router.newBuilder().setId("machine-" + number).setKey(key);
        return book.refreshed("us", members.build(), Optional.of(router.build()));
    }

    private static Link link(LinkBook book) {
        return book.link("eu").orElseThrow();
    }

    private static boolean admits(LinkBook book, String secret) {
        return book.authenticate(new LinkCredentials("eu", secret)).isPresent();
    }

    @Test
    void switchesOnlyToASecretThatTheOtherSideHasStored() {
        LinkBook once = onMachine(us, 2).rotated(() -> "known");
        LinkBook twice = onMachine(once, 3).rotated(() -> "new");
        assertThat(twice.own().getRoutersList())
                .extracting(RegionCard.Router::getId)
                .containsExactly("machine-3");
        assertThat(twice.informed(eu, once.card(link(once)).getSecretHashesList()))
                .isEqualTo(twice);

        LinkBook done = twice.informed(eu, twice.card(link(twice)).getSecretHashesList());
        assertThat(done.card(link(done)).getSecretHashesList())
                .containsExactly(LinkCredentials.hash("new"));
        assertThat(done.rotated(() -> "needless")).isEqualTo(done);
    }

    @Test
    void takesOnlyANewerCardOfTheSameClusterThatSaysSomethingNew() {
        for (RegionCard ignored :
                List.of(card(2, 9, "second"), card(3, 11, "second"), card(2, 11, "first"))) {
            assertThat(us.informed(ignored, List.of())).isEqualTo(us);
        }
        LinkBook informed = us.informed(card(2, 11, "second"), List.of());
        assertThat(admits(informed, "second")).isTrue();
        assertThat(admits(informed, "first")).isFalse();
    }

    @Test
    void anInterruptedLinkKeepsItsSecretAndAdmitsNobodyUntilAnExchange() {
        LinkBook pending = us.without("eu").offering(eu, TOKEN, "one").offering(eu, TOKEN, "two");
        assertThat(link(pending).getSecret()).isEqualTo("one");
        assertThat(admits(pending, "first")).isFalse();
        assertThat(admits(pending.informed(eu, List.of()), "first")).isTrue();
    }

    @Test
    void aTokenReplacesNoLinkWhateverClusterItsHolderClaimsToBe() {
        for (RegionCard claimed : List.of(card(2, 11, "other"), card(3, 11, "other"))) {
            assertThatThrownBy(() -> us.linked(claimed, NEW_TOKEN, "new"))
                    .hasMessageContaining("kvasir region unlink eu --force");
            assertThatThrownBy(() -> us.offering(claimed, NEW_TOKEN, "new"))
                    .hasMessageContaining("kvasir region unlink eu --force");
        }
        assertThat(us.offering(eu, TOKEN, "repeated")).isEqualTo(us);
    }

    /// Otherwise both commands would succeed, and each side would keep a secret that the other has
    /// not stored.
    @Test
    void aClusterThatPresentsATokenRejectsTheOtherDirection() {
        LinkBook pending = us.without("eu").offering(eu, TOKEN, "one");
        assertThatThrownBy(() -> pending.linked(eu, NEW_TOKEN, "two"))
                .hasMessageContaining("already has a link to eu");
    }

    @Test
    void aRegionThatIsLockedOutCannotReturnWithAnEarlierToken() {
        LinkBook book = RegionTokens.adding(us, StoredLinks.Token.newBuilder(), 3600, NOW);
        assertThat(admits(book.lockingOut("eu", Level.MINIMUM), "first")).isFalse();
        assertThat(RegionTokens.valid(book.lockingOut("eu", Level.MINIMUM), NOW)).isEmpty();
    }

    @Test
    void aTokenExpiresWithItsSession() {
        var token = StoredLinks.Token.newBuilder().setExpiresMs(NOW.plusSeconds(60).toEpochMilli());
        LinkBook book = RegionTokens.adding(us, token, 3600, NOW);

        assertThat(RegionTokens.valid(book, NOW.plusSeconds(59))).hasSize(1);
        assertThat(RegionTokens.valid(book, NOW.plusSeconds(60))).isEmpty();
    }

    @Test
    void noticesACardThatItsOwnCannotReplace() {
        RegionCard own = us.card(link(us));
        RegionCard.Builder forged = own.toBuilder().addRouters(RegionCard.Router.newBuilder());
        assertThat(us.isOverruled("eu", own)).isFalse();
        assertThat(us.isOverruled("eu", forged.setVersion(own.getVersion() + 1).build())).isTrue();
        assertThat(us.isOverruled("eu", forged.setVersion(own.getVersion() - 1).build())).isFalse();
    }

    @Test
    void rejectsAddressesThatNoRouterCouldDial() {
        assertThat(List.of("db.example.net:7400", "[fd00::1]:7400"))
                .allMatch(RegionCards::isAddress);
        assertThat(List.of("a_b:7400", "[:::]:7400", "db", "db:70000"))
                .noneMatch(RegionCards::isAddress);
    }

    @Test
    void tokensEndWithARemovalAndAreNotValidLongBeforeTheirCreation() {
        LinkBook book = RegionTokens.adding(us, StoredLinks.Token.newBuilder(), 3600, NOW);
        assertThat(RegionTokens.valid(onMachine(book, 1), NOW)).hasSize(1);
        assertThat(RegionTokens.valid(onMachine(book, 2), NOW)).isEmpty();
        assertThat(RegionTokens.valid(book, NOW.minus(Duration.ofDays(1)))).isEmpty();
    }
}
