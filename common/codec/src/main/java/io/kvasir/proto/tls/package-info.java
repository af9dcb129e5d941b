/// Certificates, keys and roles for TLS, shared by servers and clients. Uses the JDK and gRPC's
/// API, but no transport.
@NullMarked
package io.kvasir.proto.tls;

import org.jspecify.annotations.NullMarked;
