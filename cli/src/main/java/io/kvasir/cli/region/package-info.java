/// The `region` command, which links the clusters of `kvasir start`. It uses only the client's API.
@NullMarked
package io.kvasir.cli.region;

import org.jspecify.annotations.NullMarked;
