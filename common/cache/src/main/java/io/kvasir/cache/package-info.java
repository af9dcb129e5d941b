/// The cache of read results that routers and the Java client share. Nodes invalidate it through
/// polls. It uses no network or clock of its own, so simulations run it unchanged.
@NullMarked
package io.kvasir.cache;

import org.jspecify.annotations.NullMarked;
