/// Judges the health of the cluster. Pure: snapshot in, verdict out.
@NullMarked
package io.kvasir.control.health;

import org.jspecify.annotations.NullMarked;
