package io.kvasir.node.token;

import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.proposer.SystemCommand;
import io.kvasir.node.store.StoreReader;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// A partition's leader at the start of a sweep.
///
/// @param nowMs the time on its `LeaderClock`
/// @param proposer completes with whether the command took effect
public record TokenLeader(
        long term,
        PartitionState state,
        long nowMs,
        StoreReader store,
        Function<SystemCommand, CompletableFuture<Boolean>> proposer) {}
