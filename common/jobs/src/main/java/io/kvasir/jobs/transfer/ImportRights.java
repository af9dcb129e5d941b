package io.kvasir.jobs.transfer;

import io.kvasir.proto.internal.v1.BulkOwner;

/// The current permissions of the callers who have started imports.
public interface ImportRights {
    /// @throws io.kvasir.model.error.RequestFailedException if the caller may not read the object
    void requireObject(BulkOwner owner, String archive, String key);
}
