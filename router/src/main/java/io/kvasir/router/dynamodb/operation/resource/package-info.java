/// The operations on the tags and resource policies of tables and streams.
@NullMarked
package io.kvasir.router.dynamodb.operation.resource;

import org.jspecify.annotations.NullMarked;
