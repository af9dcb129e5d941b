/// One machine of `kvasir start`: its data directory, the steps that create or join a cluster, and
/// the agent that runs its servers.
@NullMarked
package io.kvasir.machine;

import org.jspecify.annotations.NullMarked;
