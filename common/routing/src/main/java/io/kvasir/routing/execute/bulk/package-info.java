/// The runs of bulk requests: cuts, change log reads, scans and loads.
@NullMarked
package io.kvasir.routing.execute.bulk;

import org.jspecify.annotations.NullMarked;
