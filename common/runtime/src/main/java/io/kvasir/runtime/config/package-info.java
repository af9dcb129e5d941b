/// A server's copy of the users and settings that the cluster holds. Its documents contain secrets,
/// and must never be logged.
@NullMarked
package io.kvasir.runtime.config;

import org.jspecify.annotations.NullMarked;
