package io.kvasir.routing.bulk;

import java.util.List;

/// The result of a rewind's writes.
///
/// @param versions for each record, the version at which the job has written it, in this call or an
///   earlier one; 0 if the key was left alone
/// @param stepScale see [BulkStorage#fill]
public record Rewound(List<Long> versions, int stepScale) {

    public Rewound {
        versions = List.copyOf(versions);
    }
}
