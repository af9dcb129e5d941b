/// The build's adapter for javac. No release contains it.
@NullMarked
package io.kvasir.compiler;

import org.jspecify.annotations.NullMarked;
