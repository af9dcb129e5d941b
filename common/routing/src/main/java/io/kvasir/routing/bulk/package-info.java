/// Bulk access to tables for backups, imports and global tables: change logs, scans and loads.
@NullMarked
package io.kvasir.routing.bulk;

import org.jspecify.annotations.NullMarked;
