/// The change log, bulk scans and tombstones, which backups and global tables use. Pure.
@NullMarked
package io.kvasir.node.partition.bulk;

import org.jspecify.annotations.NullMarked;
