package io.kvasir.node.partition.command;

/// The outcome of a `Command`.
public sealed interface CommandOutcome
        permits WriteOutcome, TransactionResult, FeedStep.Applied, LoadCommand.Loaded {}
