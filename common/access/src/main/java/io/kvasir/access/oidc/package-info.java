/// The client side of OpenID Connect: issuers, their keys and their tokens. It contacts only
/// configured issuers, and knows nothing of roles or users.
@NullMarked
package io.kvasir.access.oidc;

import org.jspecify.annotations.NullMarked;
