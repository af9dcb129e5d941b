/// The CSV dialect that `kvasir export` writes and `kvasir import` reads back: typed columns,
/// quoting and formula escapes. Knows no client and opens no file.
@NullMarked
package io.kvasir.formats.csv;

import org.jspecify.annotations.NullMarked;
