/// `kvasir index check` and `index violations`: the commands that compare an index with its table.
@NullMarked
package io.kvasir.cli.index;

import org.jspecify.annotations.NullMarked;
