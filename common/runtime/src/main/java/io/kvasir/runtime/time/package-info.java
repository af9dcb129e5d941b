/// The time and the waits of servers, which a simulation can replace.
@NullMarked
package io.kvasir.runtime.time;

import org.jspecify.annotations.NullMarked;
