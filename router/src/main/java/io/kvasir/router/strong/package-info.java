/// Strongly consistent global tables, for both APIs. Metadata only: the stretched cluster
/// replicates their items like all others.
@NullMarked
package io.kvasir.router.strong;

import org.jspecify.annotations.NullMarked;
