package io.kvasir.node.replica;

import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import io.kvasir.runtime.time.DueQueue;
import java.util.Collection;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/// The writes that make a table due for one kind of background work. Each instance has its own
/// queue in [Replica#dueTables], so keep it in a constant.
public final class SweepTrigger {
    final Space space;
    final ToLongFunction<Mutation.Put> dueTime;
    final Function<Replica, Collection<Integer>> initial;

    private SweepTrigger(
            Space space,
            ToLongFunction<Mutation.Put> dueTime,
            Function<Replica, Collection<Integer>> initial) {
        this.space = space;
        this.dueTime = dueTime;
        this.initial = initial;
    }

    /// A table is due when its rules are written or deleted. That holds for every trigger.
    public static SweepTrigger onRules() {
        return onPut(Space.META, _ -> DueQueue.NEVER);
    }

    /// A table is also due when one of its records is written in a space.
    ///
    /// @param space a space whose keys begin with the keyspace, which excludes `TOKEN`
    public static SweepTrigger onPut(Space space) {
        return onPut(space, _ -> DueQueue.NOW);
    }

    /// @param dueTime the time at which a record needs the work, or `DueQueue.NEVER`; runs on the
    ///   apply thread
    public static SweepTrigger onPut(Space space, ToLongFunction<Mutation.Put> dueTime) {
        return new SweepTrigger(
                space, dueTime, replica -> replica.state().tables().rules().keySet());
    }

    /// @param keyspaces the tables that are due in a new queue, instead of all that have rules;
    ///   runs on the sweep's thread
    public SweepTrigger startingWith(Function<Replica, Collection<Integer>> keyspaces) {
        return new SweepTrigger(space, dueTime, keyspaces);
    }
}
