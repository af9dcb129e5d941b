/// Delivery of a stream's changes to commands and URLs, and the dead-letter queue. Reaches the
/// cluster only through the client; the caller supplies the event format.
@NullMarked
package io.kvasir.engines.trigger;

import org.jspecify.annotations.NullMarked;
