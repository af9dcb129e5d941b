/// Jobs that export tables to archives and import them, in DynamoDB's S3 formats.
@NullMarked
package io.kvasir.jobs.transfer;

import org.jspecify.annotations.NullMarked;
