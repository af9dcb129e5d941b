/// The measurement of who causes the load, for `kvasir top`. It sees partition keys, so it must not
/// log or use metrics.
@NullMarked
package io.kvasir.router.load;

import org.jspecify.annotations.NullMarked;
