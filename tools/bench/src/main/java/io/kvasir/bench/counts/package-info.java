/// `kvasir bench counts`: the heap bytes and CPU time that the servers spend on each kind of
/// request.
@NullMarked
package io.kvasir.bench.counts;

import org.jspecify.annotations.NullMarked;
