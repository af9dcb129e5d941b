/// The subset of AWS's Security Token Service that starts sessions of roles. It uses no other
/// server of the cluster.
@NullMarked
package io.kvasir.router.sts;

import org.jspecify.annotations.NullMarked;
