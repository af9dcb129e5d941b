/// The codecs between protobuf messages and the model. They contain no logic about partitions,
/// nodes or retries.
@NullMarked
package io.kvasir.proto;

import org.jspecify.annotations.NullMarked;
