package io.kvasir.node.partition.command;

/// The outcome of a `LeaderCommand`.
public sealed interface CommandOutcome
        permits WriteOutcome, TransactionResult, FeedStep.Applied, LoadCommand.Loaded {}
