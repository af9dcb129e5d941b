/// The objects that DynamoDB exports to S3 and imports from it.
@NullMarked
package io.kvasir.archive.interchange;

import org.jspecify.annotations.NullMarked;
