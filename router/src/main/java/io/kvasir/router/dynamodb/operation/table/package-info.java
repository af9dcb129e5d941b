/// Table management: tables and their indexes, capacity, replicas and TTL.
@NullMarked
package io.kvasir.router.dynamodb.operation.table;

import org.jspecify.annotations.NullMarked;
