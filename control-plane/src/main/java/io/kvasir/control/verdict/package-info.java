/// Judges the health of the cluster. Pure: snapshot in, verdict out.
@NullMarked
package io.kvasir.control.verdict;

import org.jspecify.annotations.NullMarked;
