/// Immutable collections that servers and clients share. Pure.
@NullMarked
package io.kvasir.model.collection;

import org.jspecify.annotations.NullMarked;
