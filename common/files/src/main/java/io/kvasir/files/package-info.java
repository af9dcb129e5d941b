/// Atomic file operations that survive a power failure. Every module may use them, so they use
/// nothing but the JDK.
@NullMarked
package io.kvasir.files;

import org.jspecify.annotations.NullMarked;
