/// Changes to the files of Ratis's replicas that need package-private access.
@NullMarked
package org.apache.ratis.server.storage;

import org.jspecify.annotations.NullMarked;
