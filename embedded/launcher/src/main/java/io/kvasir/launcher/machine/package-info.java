/// One machine of `kvasir start`: its directory, its way into a cluster, and the agent that runs
/// its servers.
@NullMarked
package io.kvasir.launcher.machine;

import org.jspecify.annotations.NullMarked;
