/// Decides when scheduled backups are taken, verified and deleted, and what health says about them.
/// Pure: no clock, no I/O. The jobs in `io.kvasir.jobs.backup` act on its decisions.
@NullMarked
package io.kvasir.jobs.schedule;

import org.jspecify.annotations.NullMarked;
