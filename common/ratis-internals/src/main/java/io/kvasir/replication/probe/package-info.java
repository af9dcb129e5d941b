/// The points at which the randomized test of replication observes a server and injects faults.
/// They do nothing in production, and depend on no other package.
@NullMarked
package io.kvasir.replication.probe;

import org.jspecify.annotations.NullMarked;
