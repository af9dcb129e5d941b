/// The job table, its leases and the runner. Features in the subpackages supply the handlers; this
/// package knows none of them.
@NullMarked
package io.kvasir.jobs;

import org.jspecify.annotations.NullMarked;
