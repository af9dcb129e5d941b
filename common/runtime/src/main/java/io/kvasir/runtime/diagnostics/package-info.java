/// Collects a server's version, settings, metrics and log for debug bundles, without secrets or
/// user data.
@NullMarked
package io.kvasir.runtime.diagnostics;

import org.jspecify.annotations.NullMarked;
