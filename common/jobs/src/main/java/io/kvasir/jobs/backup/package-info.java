/// On-demand backups, point-in-time recovery and restores. Job handlers start no threads and reach
/// the cluster only through `BackupContext`, so simulations run them unchanged.
@NullMarked
package io.kvasir.jobs.backup;

import org.jspecify.annotations.NullMarked;
