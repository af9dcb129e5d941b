/// The reading of change streams, for routers and direct clients.
@NullMarked
package io.kvasir.streams;

import org.jspecify.annotations.NullMarked;
