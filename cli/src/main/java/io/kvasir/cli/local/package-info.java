/// `kvasir local` and `kvasir link`: the commands for a trial cluster of separate processes.
@NullMarked
package io.kvasir.cli.local;

import org.jspecify.annotations.NullMarked;
