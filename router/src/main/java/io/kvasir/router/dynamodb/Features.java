package io.kvasir.router.dynamodb;

import io.kvasir.jobs.backup.Backups;
import io.kvasir.jobs.bulk.BulkJobs;
import io.kvasir.jobs.transfer.Transfers;
import io.kvasir.router.region.MultiRegion;
import io.kvasir.router.strong.StrongTables;
import java.util.Optional;

/// The facades of the features that need more than tables and items.
///
/// @param backups empty if the router has no archive
public record Features(
        Optional<Backups> backups,
        Transfers transfers,
        BulkJobs bulk,
        MultiRegion regions,
        StrongTables strong) {}
