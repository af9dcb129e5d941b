/// The recovery file, and the search for the cluster that it restores. Needs no running cluster.
@NullMarked
package io.kvasir.archive.setup;

import org.jspecify.annotations.NullMarked;
