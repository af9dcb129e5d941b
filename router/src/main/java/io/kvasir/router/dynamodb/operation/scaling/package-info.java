/// The Application Auto Scaling API for DynamoDB, as a view of the auto scaling settings of tables
/// and global indexes. It stores nothing of its own.
@NullMarked
package io.kvasir.router.dynamodb.operation.scaling;

import org.jspecify.annotations.NullMarked;
