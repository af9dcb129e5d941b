package io.kvasir.model.table.managed;

/// The batch of a bulk update that a write belongs to. A partition applies at most one of a job's
/// writes to an item, and only while [ManagedState#bulkUpdates] lists the job.
///
/// @param job the id of the bulk update
/// @param number the same in every attempt at a batch, and higher for each later batch
public record BulkBatch(String job, long number) {}
