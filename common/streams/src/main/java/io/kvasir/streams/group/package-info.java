/// Consumer groups that share a table's changes, for routers and direct clients. Leases and
/// progress are items in the table `kvasir.groups`.
@NullMarked
package io.kvasir.streams.group;

import org.jspecify.annotations.NullMarked;
