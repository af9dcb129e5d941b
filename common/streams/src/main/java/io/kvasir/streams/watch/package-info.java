/// Live watches of whole tables' changes (`kvasir.v1.Changes`), for routers and direct clients.
@NullMarked
package io.kvasir.streams.watch;

import org.jspecify.annotations.NullMarked;
