package io.kvasir.control.placement.balance;

import io.kvasir.control.placement.plan.Overview.PartitionView;
import org.jspecify.annotations.Nullable;

/// A one-way transfer or a swap between two nodes that narrows their load gap.
///
/// @param to the receiving node
/// @param returned the partition given in return, or null
/// @param gain half the reduction in the sum of squared node loads
record Exchange<N>(N to, PartitionView given, @Nullable PartitionView returned, double gain) {
    /// The largest fraction of the gap that an exchange may transfer. Load fluctuates, so a larger
    /// one might soon be reversed.
    private static final double GAP_SHARE_MAX = 0.75;

    /// The smallest load worth moving, as a fraction of the split threshold.
    private static final double MOVED_MIN = 0.1;

    /// A node is overloaded if it exceeds the mean by both this factor and this margin.
    private static final double SURPLUS = 1.25;

    private static final double SURPLUS_MIN = 0.5;

    /// The load above which a node is overloaded.
    static double most(double mean) {
        return Math.max(mean * SURPLUS, mean + SURPLUS_MIN);
    }

    /// The gain from moving the load `moved` between two nodes whose loads differ by `gap`. It is 0
    /// if that load is too small to matter, or so large that the move might soon be reversed.
    static double gain(double moved, double gap) {
        return moved >= MOVED_MIN && moved <= gap * GAP_SHARE_MAX ? moved * (gap - moved) : 0;
    }

    static boolean isBetter(double gain, @Nullable Exchange<?> known) {
        return gain > (known == null ? 0 : known.gain());
    }
}
