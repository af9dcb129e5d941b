/// Bulk puts and deletes: jobs that change a live table through ordinary item writes.
@NullMarked
package io.kvasir.jobs.bulk;

import org.jspecify.annotations.NullMarked;
