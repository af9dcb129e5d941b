package io.kvasir.jobs.region;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Limits;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.Capacity;
import io.kvasir.model.table.ChangeStream;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.Table;
import io.kvasir.proto.internal.v1.GroupMember.Phase;
import io.kvasir.proto.internal.v1.ReplicaGroup;
import io.kvasir.proto.v1.RejectedSetting;
import io.kvasir.testkit.Seeds;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests of shared settings in three regions, which are cut off unless a test lets them gossip.
class SharedSettingsTest {
    private static final String SCALING = "{units_min:5 units_max:50 target_percent:70}";
    private static final String ENABLE_STREAM = "stream_change{enable{view:%s retention_hours:24}}";
    private static final String DISABLE_STREAM = "stream_change{disable{}}";

    private final List<SettingsRegion> regions = new ArrayList<>();
    private Instant now = Instant.ofEpochSecond(1_800_000_000);
    private SettingsRegion us;
    private SettingsRegion eu;
    private SettingsRegion ap;

    @BeforeEach
    void start() {

        ReplicaGroup.Builder group = ReplicaGroup.newBuilder().setId("group");
        for (String name : List.of("ap", "eu", "us")) {
            group.addMembersBuilder().setId(name).setRegion(name).setPhase(Phase.ACTIVE);
        }
        us = new SettingsRegion("us", group.build(), this::tick);
        eu = new SettingsRegion("eu", group.build(), this::tick);
        ap = new SettingsRegion("ap", group.build(), this::tick);
        regions.clear();
        regions.addAll(List.of(us, eu, ap));
        converge();
    }

    private Instant tick() {
        now = now.plusSeconds(1);
        return now;
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    provisioned{read_units:1 write_units:1} | on_demand{read_units_max:7}
                    time_to_live_attribute:'a' | time_to_live_attribute:'b'
                    time_to_live_attribute:'a' | time_to_live_attribute:''
                    stream_change{enable{view:1 retention_hours:9}} | stream_change{enable{view:2 retention_hours:1}}
                    """)
    void laterChangeWinsAlthoughItIsNoticedFirst(String earlier, String later) {
        us.change(earlier);
        eu.change(later);
        List<Object> expected = settings(eu);
        ap.learnFrom(eu);
        converge();

        assertThat(regions).map(SharedSettingsTest::settings).containsOnly(expected);
    }

    @Test
    void laterIndexOfTheSameNameReplacesTheEarlierOne() {
        us.change(index("same", "a", "S", provisioned(1, 1)));
        eu.change(index("same", "b", "N", ""));
        List<Object> expected = settings(eu);
        ap.learnFrom(eu);
        converge();

        assertThat(regions).map(SharedSettingsTest::settings).containsOnly(expected);
    }

    @Test
    void changeThatIsUndoneBeforeItIsNoticedStillWins() {
        us.change(index("gone", "a", "S", ""));
        ap.learnFrom(us);
        eu.change(index("gone", "a", "S", ""));
        eu.change(deletion("gone"));
        converge();

        assertThat(regions).flatMap(region -> region.table().indexes()).isEmpty();
    }

    @Test
    void earlierChangeFromAnotherRegionDoesNotOverwriteAnUnnoticedOne() {
        us.change(provisioned(1, 1));
        eu.learnFrom(us);
        LocalReplica outdated = eu.replica();
        eu.change(provisioned(2, 2));
        new SettingsReconciler(eu.region).step(outdated);
        converge();

        assertThat(regions)
                .map(region -> region.table().settings().capacity())
                .containsOnly(new Capacity.Provisioned(2, 2));
    }

    @ParameterizedTest
    @CsvSource({"read_scaling,us", "read_scaling,eu", "write_scaling,us", "write_scaling,eu"})
    void capacityIsSharedBesideAutoScaling(String scaling, String where) {
        us.change(provisioned(5, 5) + index("one", "a", "S", provisioned(5, 5)));
        converge();
        SettingsRegion scaled = where.equals("us") ? us : eu;
        scaled.change(
                "throughput_changes{%1$s%2$s} throughput_changes{index:'one' %1$s%2$s}"
                        .formatted(scaling, SCALING));
        eu.change(provisioned(40, 41) + indexCapacity("one", provisioned(42, 43)));
        converge();

        for (SettingsRegion region : regions) {
            Table table = region.table();
            assertThat(table.settings().capacity()).isEqualTo(new Capacity.Provisioned(40, 41));
            assertThat(table.indexes().getFirst().capacity())
                    .isEqualTo(new Capacity.Provisioned(42, 43));
            assertThat(table.settings().throughput().hasAutoScaling()).isEqualTo(region == scaled);
        }
    }

    @Test
    void indexFollowsAConcurrentChangeOfTheBillingMode() {
        us.change(provisioned(5, 6));
        eu.change(index("one", "a", "S", ""));
        converge();
        assertThat(indexCapacities()).containsOnly(new Capacity.Provisioned(5, 6));

        us.change("on_demand{}" + indexCapacity("one", "on_demand{}"));
        eu.change(indexCapacity("one", provisioned(7, 7)));
        converge();
        assertThat(indexCapacities()).containsOnly(Capacity.OnDemand.UNLIMITED);
    }

    @Test
    void indexKeepsAnotherBillingModeThatTheUserChose() {
        us.change(index("before", "a", "S", ""));
        converge();
        eu.change(provisioned(5, 6));
        converge();
        ap.change(index("after", "a", "S", ""));
        converge();

        assertThat(indexCapacities()).hasSize(6).containsOnly(Capacity.OnDemand.UNLIMITED);
    }

    @Test
    void everyRegionReportsIndexesWithConflictingTypesUntilOneIsDeleted() {
        us.change(index("byText", "code", "S", ""));
        eu.change(index("byNumber", "code", "N", ""));
        converge();

        for (SettingsRegion viewer : regions) {
            RejectedSetting inUs = rejected(viewer, us).getFirst();
            assertThat(inUs.getName()).isEqualTo("index/byNumber");
            assertThat(inUs.getReason()).contains("'code' has type N");
            assertThat(inUs.getRemedy()).contains("delete index byNumber");
            assertThat(rejected(viewer, eu))
                    .map(RejectedSetting::getName)
                    .containsExactly("index/byText");
        }

        eu.change(deletion("byNumber"));
        converge();
        assertAgreement();
        assertThat(eu.table().indexes()).map(Index::name).containsExactly("byText");
    }

    @Test
    void reportsIndexesAboveTheLimit() {
        for (int i = 1; i < Limits.GLOBAL_INDEXES_MAX; i++) {
            us.change(index("index" + i, "a", "S", ""));
        }
        converge();
        us.change(index("ofUs", "a", "S", ""));
        eu.change(index("ofEu", "a", "S", ""));
        converge();
        assertThat(rejected(eu, us).getFirst().getReason()).contains("the limit is 20");

        ap.change(deletion("index1"));
        converge();
        assertAgreement();
    }

    @Test
    void reportsAStreamAboveTheLimitUntilAnOldOneExpires() {
        for (int i = 0; i < ChangeStream.STREAMS_MAX; i++) {
            eu.change(ENABLE_STREAM.formatted(1));
            eu.change(DISABLE_STREAM);
        }
        us.change(ENABLE_STREAM.formatted(2));
        converge();
        assertThat(rejected(us, eu)).map(RejectedSetting::getName).containsExactly("stream");

        now = now.plus(Duration.ofDays(2));
        converge();
        assertAgreement();
    }

    @Test
    void indexThatOnlyWaitsForAnotherIsNotReported() {
        us.change(index("one", "a", "S", ""));
        us.change(index("two", "a", "S", ""));
        eu.learnFrom(us);
        eu.reconcile();
        eu.reconcile();

        assertThat(eu.table().indexes()).hasSize(1);
        assertThat(rejected(eu, eu)).isEmpty();
    }

    @Test
    void dropsARejectedIndexThatOnlyARemovedRegionHad() {
        us.change(index("byText", "code", "S", ""));
        converge();
        ap.change(deletion("byText"));
        ap.change(index("byNumber", "code", "N", ""));
        us.change(deletion("byText"));
        us.change(index("byText", "code", "S", ""));
        converge();
        assertThat(rejected(us, eu)).isNotEmpty();

        regions.remove(ap);
        us.region.change(us.table().name(), stored -> stored.advanced("ap", Phase.REMOVED));
        converge();
        assertAgreement();
        assertThat(eu.table().indexes()).map(Index::name).containsExactly("byText");
    }

    @Test
    void randomChangesConvergeOnceTheRemediesAreFollowed() {
        Seeds.each(
                30,
                seed -> {
                    start();
                    RandomGenerator random = seed.random("changes");
                    for (int i = 0; i < 80; i++) {
                        act(random);
                    }
                    now = now.plus(Duration.ofDays(2));
                    converge();
                    for (int i = 0; i < 4; i++) {
                        regions.stream()
                                .flatMap(region -> rejected(us, region).stream())
                                .findFirst()
                                .ifPresent(this::followRemedy);
                    }
                    assertAgreement();
                });
    }

    private void followRemedy(RejectedSetting setting) {
        String index = setting.getName().substring("index/".length());
        regions.stream()
                .filter(region -> region.table().index(index).isPresent())
                .findFirst()
                .orElseThrow()
                .change(deletion(index));
        converge();
    }

    private void act(RandomGenerator random) {
        SettingsRegion region = regions.get(random.nextInt(regions.size()));
        String index = "index" + random.nextInt(4);
        String capacity =
                random.nextBoolean() ? "on_demand{}" : provisioned(1 + random.nextInt(3), 1);
        try {
            switch (random.nextInt(14)) {
                case 0 -> region.change(capacity);
                case 1, 2 ->
                        region.change(
                                index(
                                        index,
                                        "a" + random.nextInt(2),
                                        random.nextBoolean() ? "S" : "N",
                                        capacity));
                case 3 -> region.change(deletion(index));
                case 4 -> region.change(indexCapacity(index, capacity));
                case 5 ->
                        region.change(
                                random.nextBoolean()
                                        ? DISABLE_STREAM
                                        : ENABLE_STREAM.formatted(1 + random.nextInt(2)));
                case 6 ->
                        region.change(
                                "time_to_live_attribute:'" + "t".repeat(random.nextInt(3)) + "'");
                case 7 -> region.change("throughput_changes{write_scaling" + SCALING + "}");
                case 8 -> region.settle();
                case 9, 10 -> region.learnFrom(regions.get(random.nextInt(regions.size())));
                default -> region.reconcile();
            }
        } catch (RequestFailedException rejected) {
            // The change does not fit this region's table.
        }
    }

    /// Runs rounds of gossip until one changes nothing.
    private void converge() {
        for (int round = 0; round < 100; round++) {
            List<Table> before = regions.stream().map(SettingsRegion::table).toList();
            for (SettingsRegion region : regions) {
                regions.forEach(region::learnFrom);
                region.reconcile();
                region.settle();
            }
            if (before.equals(regions.stream().map(SettingsRegion::table).toList())) {
                return;
            }
        }
        throw new AssertionError("the settings keep changing");
    }

    private void assertAgreement() {
        for (SettingsRegion region : regions) {
            assertThat(settings(region)).isEqualTo(settings(us));
            assertThat(regions).flatMap(viewer -> rejected(viewer, region)).isEmpty();
        }
    }

    private static List<Object> settings(SettingsRegion region) {
        Table table = region.table();
        return List.of(
                table.settings().capacity(),
                table.settings().timeToLiveAttribute(),
                table.stream()
                        .filter(stream -> stream.state().isOn())
                        .map(stream -> List.of(stream.view(), stream.retentionHours())),
                table.indexes().stream()
                        .sorted(Comparator.comparing(Index::name))
                        .map(index -> List.of(index.name(), index.partitionKey(), index.capacity()))
                        .toList());
    }

    private List<Capacity> indexCapacities() {
        return regions.stream()
                .flatMap(region -> region.table().indexes().stream())
                .map(Index::capacity)
                .toList();
    }

    private static List<RejectedSetting> rejected(SettingsRegion viewer, SettingsRegion region) {
        return GlobalTables.replicas(viewer.table()).stream()
                .filter(replica -> replica.getRegion().equals(region.name))
                .flatMap(replica -> replica.getRejectedSettingsList().stream())
                .toList();
    }

    private static String provisioned(int reads, int writes) {
        return "provisioned{read_units:%d write_units:%d}".formatted(reads, writes);
    }

    private static String index(String name, String key, String type, String capacity) {
        return "index_changes{create{name:'%s' scope:GLOBAL partition_key{name:'%s' type:%s} projection{all{}} %s}}"
                .formatted(name, key, type, capacity);
    }

    private static String indexCapacity(String name, String capacity) {
        return "index_changes{update{index:'%s' %s}}".formatted(name, capacity);
    }

    private static String deletion(String name) {
        return "index_changes{delete:'" + name + "'}";
    }
}
