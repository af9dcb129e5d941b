/// The background scrub, which verifies the replicas' files and compares their data.
@NullMarked
package io.kvasir.node.scrub;

import org.jspecify.annotations.NullMarked;
