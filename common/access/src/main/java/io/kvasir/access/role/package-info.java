/// Roles and their sessions. A session is a signed token, so no server stores it. Secrets and
/// tokens never appear in errors, logs or `toString`.
@NullMarked
package io.kvasir.access.role;

import org.jspecify.annotations.NullMarked;
