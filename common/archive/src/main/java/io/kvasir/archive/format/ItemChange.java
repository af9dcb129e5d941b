package io.kvasir.archive.format;

import com.google.protobuf.ByteString;
import java.util.Optional;

/// The net change of an item between two versions. Items are encoded `kvasir.v1.Item`s.
///
/// @param key the global key without the keyspace
/// @param version the version of the last write
public record ItemChange(
        ByteString key, long version, Optional<ByteString> oldItem, Optional<ByteString> newItem) {}
