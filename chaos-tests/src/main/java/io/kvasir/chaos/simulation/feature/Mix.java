package io.kvasir.chaos.simulation.feature;

import io.kvasir.testkit.Seed;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/// The features and faults of one run. Leaving out about half of them finds more than using all at
/// once, because one fault or workload often keeps another from reaching its rare states.
///
/// @param tables the features of each table
record Mix(List<Set<Feature>> tables, Set<SimulatedFault> faults) {
    private static final int TABLES_MAX = 2;

    /// @param required the features that every table must have
    static Mix random(Seed seed, Set<Feature> required) {
        RandomGenerator random = seed.random("mix");
        List<Set<Feature>> tables = new ArrayList<>();
        for (int left = 1 + random.nextInt(TABLES_MAX); left > 0; left--) {
            Set<Feature> features = half(Feature.class, random);
            features.addAll(required);
            tables.add(features);
        }
        return new Mix(tables, half(SimulatedFault.class, random));
    }

    private static <E extends Enum<E>> Set<E> half(Class<E> type, RandomGenerator random) {
        Set<E> some = EnumSet.allOf(type);
        some.removeIf(_ -> random.nextBoolean());
        return some;
    }

    boolean has(SimulatedFault fault) {
        return faults.contains(fault);
    }

    /// Whether any table has the feature.
    boolean has(Feature feature) {
        return tables.stream().anyMatch(features -> features.contains(feature));
    }
}
