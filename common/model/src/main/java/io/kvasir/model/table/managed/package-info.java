/// The table state that backups, restores, imports and global tables maintain. Values only; it must
/// not use the package of tables.
@NullMarked
package io.kvasir.model.table.managed;

import org.jspecify.annotations.NullMarked;
