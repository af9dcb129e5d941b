/// OpenTelemetry tracing for servers. No other package uses the OpenTelemetry API.
@NullMarked
package io.kvasir.runtime.trace;

import org.jspecify.annotations.NullMarked;
