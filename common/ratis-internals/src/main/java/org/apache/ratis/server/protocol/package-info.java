/// Changes to Ratis's log positions that need package-private access.
@NullMarked
package org.apache.ratis.server.protocol;

import org.jspecify.annotations.NullMarked;
