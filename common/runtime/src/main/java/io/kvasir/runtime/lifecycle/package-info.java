/// Waits for startup, orderly shutdown and fatal exit of a server process.
@NullMarked
package io.kvasir.runtime.lifecycle;

import org.jspecify.annotations.NullMarked;
