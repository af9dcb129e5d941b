/// The backup format: its objects, its reader and its verifier. It needs no cluster and no clock.
@NullMarked
package io.kvasir.archive.format;

import org.jspecify.annotations.NullMarked;
