/// The commands `start` and `machine`, which run and administer a cluster of one process per
/// machine.
@NullMarked
package io.kvasir.cli.machine;

import org.jspecify.annotations.NullMarked;
