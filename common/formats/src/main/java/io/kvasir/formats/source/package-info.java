/// Streaming readers for `kvasir import`. Compression, encoding and format are detected once, from
/// the first bytes and the table's key; a reader for that format then yields items with their line
/// numbers. Knows no client and writes nothing.
@NullMarked
package io.kvasir.formats.source;

import org.jspecify.annotations.NullMarked;
