/// The leader's rules for the machines of `kvasir start`: joins, certificates, growth and removal.
/// No I/O and no clock.
@NullMarked
package io.kvasir.control.machine;

import org.jspecify.annotations.NullMarked;
