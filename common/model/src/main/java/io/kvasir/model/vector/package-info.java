/// Vectors, their distances, and the selection of the nearest ones. Pure.
@NullMarked
package io.kvasir.model.vector;

import org.jspecify.annotations.NullMarked;
