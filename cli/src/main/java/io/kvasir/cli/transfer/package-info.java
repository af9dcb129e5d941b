/// `kvasir import` and `kvasir export`: the commands that move items between files and tables.
@NullMarked
package io.kvasir.cli.transfer;

import org.jspecify.annotations.NullMarked;
