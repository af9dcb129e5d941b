/// The operations on backups and point-in-time recovery. They only translate requests and
/// responses; `io.kvasir.jobs.backup` does the work.
@NullMarked
package io.kvasir.router.dynamodb.operation.backup;

import org.jspecify.annotations.NullMarked;
