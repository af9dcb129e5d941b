/// Client-side checks that secondary indexes match their tables. Uses only the public client API.
@NullMarked
package io.kvasir.engines.index;

import org.jspecify.annotations.NullMarked;
