/// Concurrent bulk import with checkpoints, and CSV export. Reaches the cluster only through the
/// client, and prints nothing.
@NullMarked
package io.kvasir.engines.transfer;

import org.jspecify.annotations.NullMarked;
