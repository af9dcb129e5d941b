/// The expiry of idempotency tokens and transaction records, and the search for abandoned
/// transactions. Its state is in memory and follows the applied entries; it must not use `replica`.
@NullMarked
package io.kvasir.node.token;

import org.jspecify.annotations.NullMarked;
