/// The filling of a table with generated items, for sample data, demos, `verify` and benchmarks.
@NullMarked
package io.kvasir.engines.fill;

import org.jspecify.annotations.NullMarked;
