/// `kvasir demo`: demonstrations that check Kvasir's guarantees on a cluster of separate processes.
/// Starts and stops servers; judges only by what a client can read.
@NullMarked
package io.kvasir.chaos.demo;

import org.jspecify.annotations.NullMarked;
