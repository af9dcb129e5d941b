/// Working directories of temporary clusters. Nothing here is durable.
@NullMarked
package io.kvasir.runtime.file;

import org.jspecify.annotations.NullMarked;
