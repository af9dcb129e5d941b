/// The commands for backups, point-in-time recovery and restores. All but `backup verify` work
/// through the client.
@NullMarked
package io.kvasir.cli.backup;

import org.jspecify.annotations.NullMarked;
