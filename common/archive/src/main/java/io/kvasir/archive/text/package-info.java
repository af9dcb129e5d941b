/// Bounded readers of compressed, encoded and delimited text, for `kvasir import` and
/// `ImportTable`.
@NullMarked
package io.kvasir.archive.text;

import org.jspecify.annotations.NullMarked;
