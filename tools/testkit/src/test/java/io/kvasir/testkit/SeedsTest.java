package io.kvasir.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SeedsTest {
    @Test
    void failureReportsReplayCommand() {
        assertThatThrownBy(() ->
                        Seeds.each(
                                3,
                                seed -> {
                                    throw new IllegalStateException("broken");
                                }))
                .isInstanceOf(AssertionError.class)
                .hasRootCauseMessage("broken")
                .hasMessageContaining("./mvnw test -pl :kvasir-testkit -am")
                .hasMessageContaining("-Dtest='SeedsTest#failureReportsReplayCommand'")
                .hasMessageContaining("-Dkvasir.seed=0x");
    }

    @Test
    void seedsAreDeterministic() {
        assertThat(seedsOf(5, false))
                .hasSize(5)
                .doesNotHaveDuplicates()
                .isEqualTo(seedsOf(5, false));
    }

    @Test
    void addsFreshSeedOnRequest() {
        List<Seed> first = seedsOf(5, true);
        List<Seed> second = seedsOf(5, true);
        assertThat(first).hasSize(6);
        assertThat(first.subList(0, 5)).isEqualTo(seedsOf(5, false));
        assertThat(first.getLast()).isNotEqualTo(second.getLast());
    }

    @Test
    void fixedSeedsAreDeterministic() {
        List<Seed> seeds = new ArrayList<>();
        Seeds.eachFixed(3, seeds::add);
        Seeds.eachFixed(3, seeds::add);
        assertThat(seeds).hasSize(6);
        assertThat(seeds.subList(0, 3)).doesNotHaveDuplicates().isEqualTo(seeds.subList(3, 6));
    }

    private static List<Seed> seedsOf(int runs, boolean fresh) {
        List<Seed> seeds = new ArrayList<>();
        boolean before = Boolean.getBoolean(Seeds.FRESH_PROPERTY);
        System.setProperty(Seeds.FRESH_PROPERTY, Boolean.toString(fresh));
        try {
            Seeds.each(runs, seeds::add);
        } finally {
            System.setProperty(Seeds.FRESH_PROPERTY, Boolean.toString(before));
        }
        return seeds;
    }

    @Test
    void parsesPrintedSeed() {
        for (long value : new long[] {0, 1, -1, Long.MIN_VALUE, 0xabcdefL}) {
            assertThat(Seed.parse(new Seed(value).toString())).isEqualTo(new Seed(value));
        }
    }

    @Test
    void partsGetIndependentGenerators() {
        Seed seed = new Seed(42);
        assertThat(seed.random("a").nextLong()).isEqualTo(seed.random("a").nextLong());
        assertThat(seed.random("a").nextLong()).isNotEqualTo(seed.random("b").nextLong());
    }
}
