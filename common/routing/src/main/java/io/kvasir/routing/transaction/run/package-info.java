/// The runtime of the transaction protocol, which supplies timers, the clock and randomness, and
/// sends its steps to partitions.
@NullMarked
package io.kvasir.routing.transaction.run;

import org.jspecify.annotations.NullMarked;
