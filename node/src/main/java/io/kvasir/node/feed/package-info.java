/// Global secondary index maintenance for the table partitions that this node leads. This package
/// reads replicas and sends updates; `partition` decides their content and effect.
///
/// A *feed* connects one table partition to one index. Each of its *turns* reads a batch of updates
/// (a *round*), and sends it in *steps*: requests to one index partition each.
@NullMarked
package io.kvasir.node.feed;

import org.jspecify.annotations.NullMarked;
