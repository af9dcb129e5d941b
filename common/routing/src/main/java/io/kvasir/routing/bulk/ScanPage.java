package io.kvasir.routing.bulk;

import io.kvasir.model.key.KeyRange;
import io.kvasir.proto.internal.v1.ItemRecord;
import java.util.List;
import java.util.Optional;

/// A page of a bulk scan. It can be empty although more follows.
///
/// @param records in key order
/// @param rest the keys that remain to be scanned
public record ScanPage(List<ItemRecord> records, Optional<KeyRange> rest) {
    public ScanPage {
        records = List.copyOf(records);
    }
}
