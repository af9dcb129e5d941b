package io.kvasir.router.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.proto.v1.LoadRow;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LoadTallyTest {
    private static final int REQUESTS = 30_000;
    private static final Tally.Count GET = read(0.5, 1);

    private final Random random = new Random(1);

    private static Tally.Count read(double units, long millis) {
        return new Tally.Count(1, false, units, Tally.Outcome.DONE, millis * 1_000_000);
    }

    private static LoadTally.Group user(String name) {
        return new LoadTally.Group(name, "", "", "", "");
    }

    private static LoadTally keys(IntFunction<String> key) {
        LoadTally tally = new LoadTally(true);
        for (int i = 0; i < REQUESTS; i++) {
            tally.add(user(""), key.apply(i), GET);
        }
        return tally;
    }

    private static List<String> prefixes(LoadTally tally) {
        return tally.rows(20).stream()
                .map(row -> row.getKeyPrefix() + (row.getWholeKey() ? "" : "*"))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "acme#%x, globex#counter, acme#*",
        "tenant-7/%d, tenant-71/counter, tenant-7/*",
        "org:acme:order:%016x, org:globex:counter, org:acme:order:*",
        "acme%x, acorn, acme*",
        "0042%x, 0043, 0042*",
        "😀😀#%x, 😀😁, 😀😀#*"
    })
    void ranksTheTenantOfManyKeysAboveTheHottestKey(String format, String counter, String tenant) {
        LoadTally tally =
                keys(i -> i % 100 < 97 ? format.formatted(random.nextLong() >>> 1) : counter);

        assertThat(prefixes(tally)).containsExactly(tenant, counter);
        assertThat(tally.rows(1).getFirst().getFigures().getRequests())
                .isEqualTo(REQUESTS * 97 / 100);
    }

    @Test
    void listsNoSingleRequestsUnderALightLoad() {
        LoadTally tally = new LoadTally(true);
        for (int i = 0; i < 30; i++) {
            tally.add(user(""), "acme#" + i, GET);
        }

        assertThat(prefixes(tally)).containsExactly("acme#*");
    }

    @Test
    void findsNoPrefixInRandomKeys() {
        assertThat(prefixes(keys(_ -> "%016x".formatted(random.nextLong())))).containsExactly("*");
    }

    @Test
    void sumsATenantsHotKeysAboveThem() {
        assertThat(prefixes(keys(i -> i % 10 == 0 ? "globex#1" : "acme#" + i % 3)))
                .startsWith("acme#*")
                .contains("acme#0", "acme#1", "acme#2", "globex#1")
                .hasSize(5);
    }

    @Test
    void findsATenantThatStartsLate() {
        LoadTally tally =
                keys(i ->
                        (i < REQUESTS * 0.8 ? "" : "late#") + "%016x".formatted(random.nextLong()));

        assertThat(prefixes(tally)).containsExactly("late#*");
        assertThat(tally.rows(1).getFirst().getFigures().getRequests())
                .isBetween(REQUESTS * 0.19, REQUESTS * 0.2);
    }

    @Test
    void keepsARareScannerAndBoundsTheRest() {
        LoadTally tally = new LoadTally(false);
        tally.add(user("scanner"), "", read(2000, 300));
        for (int i = 0; i < REQUESTS; i++) {
            tally.add(user("user-" + i), "", GET);
        }

        assertThat(tally.toSample("r", Integer.MAX_VALUE).getEntriesCount())
                .isLessThanOrEqualTo(LoadTally.ENTRIES_MAX);
        LoadRow first = tally.rows(1).getFirst();
        assertThat(first.getUser()).isEqualTo("scanner");
        assertThat(first.getFigures().getP99Ms()).isBetween(300.0, 360.0);
        assertThat(tally.total().getRequests()).isEqualTo(REQUESTS + 1);
        assertThat(tally.total().getP99Ms()).isBetween(1.0, 1.2);
    }

    @Test
    void mergesTheSmallSamplesOfSeveralRouters() {
        LoadTally all = new LoadTally(true);
        for (int router = 0; router < 3; router++) {
            var sample =
                    keys(i -> (i % 4 == 0 ? "globex#" : "acme#") + random.nextInt(1 << 30))
                            .toSample("r", 10);
            assertThat(sample.getEntriesCount()).isLessThanOrEqualTo(10);
            all.add(sample);
        }

        assertThat(prefixes(all)).containsExactly("acme#*", "globex#*");
        assertThat(all.rows(1).getFirst().getFigures().getRequests())
                .isEqualTo(3 * REQUESTS * 3 / 4);
        assertThat(all.total().getReadUnits()).isEqualTo(3 * REQUESTS / 2);
        assertThat(all.total().getP99Ms()).isBetween(1.0, 1.2);
    }

    @Test
    void shortensLongKeysBetweenCharacters() {
        String key = "#" + "😀".repeat(500);

        assertThat(prefixes(keys(_ -> key))).containsExactly("#" + "😀".repeat(63) + "*");
    }
}
