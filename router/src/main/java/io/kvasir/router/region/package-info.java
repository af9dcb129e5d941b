/// The router's connections to other regions, and the wiring of multi-active tables. The
/// replication logic is in `io.kvasir.jobs.region`.
@NullMarked
package io.kvasir.router.region;

import org.jspecify.annotations.NullMarked;
