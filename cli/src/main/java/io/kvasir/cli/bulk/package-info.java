/// The `bulk` command, for the jobs in which the cluster changes many items.
@NullMarked
package io.kvasir.cli.bulk;

import org.jspecify.annotations.NullMarked;
