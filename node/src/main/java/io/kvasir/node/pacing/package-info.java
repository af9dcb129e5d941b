/// The rule by which a node's background work yields to client requests.
@NullMarked
package io.kvasir.node.pacing;

import org.jspecify.annotations.NullMarked;
