/// The operations that export tables to archives and import them.
@NullMarked
package io.kvasir.router.dynamodb.operation.transfer;

import org.jspecify.annotations.NullMarked;
