/// Translation of PartiQL statements into requests of the routing core, and pagination of SELECTs.
@NullMarked
package io.kvasir.partiql;

import org.jspecify.annotations.NullMarked;
