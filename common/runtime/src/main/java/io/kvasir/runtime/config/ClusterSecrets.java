package io.kvasir.runtime.config;

import com.google.protobuf.ByteString;
import io.kvasir.proto.v1.ServerProgress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;

/// The named secrets that the cluster holds for its routers, such as the key of the archive
/// (decision 58). Nodes and archives get no copy, and no API may return one. Note that a
/// [ByteString] prints its content.
public interface ClusterSecrets {
    /// The name of the entry of `kvasir backup setup`.
    String BACKUP = "backup";

    /// The limit for all names and values together.
    int BYTES_MAX = 500_000;

    /// Returns this router's copy, which survives restarts and trails the leader's by a second.
    SortedMap<String, ByteString> copy();

    /// Calls the watcher with the copy within a second, and again after each change. The watcher
    /// must not block. If it throws, health reports its message, and it is called again every
    /// second.
    void watch(Consumer<SortedMap<String, ByteString>> watcher);

    /// Returns the secrets of the control planes' leader. Blocks.
    ///
    /// @throws RequestFailedException if there is no leader, or it is behind this router's copy
    SortedMap<String, ByteString> read(Duration timeout);

    /// Returns each router's progress with the leader's secrets. Blocks.
    List<ServerProgress> progress(Duration timeout);

    /// Sets or deletes an entry if it has the expected value, and waits a few seconds until the
    /// routers have applied that. A change that has been made already succeeds again. Blocks.
    ///
    /// @param expected empty if the entry must not exist
    /// @param next empty to delete it
    /// @return the progress of each router; empty if the entry already had the new value
    /// @throws RequestFailedException with `CONDITION_FAILED` if the entry has another value, and
    ///   `PRECONDITION_FAILED` below level 11 or if a recovery has lost the newest secrets
    List<ServerProgress> replace(
            String name,
            Optional<ByteString> expected,
            Optional<ByteString> next,
            Duration timeout);

    /// Like [#replace], but also after a recovery that has lost the newest secrets for good.
    List<ServerProgress> replaceLost(
            String name,
            Optional<ByteString> expected,
            Optional<ByteString> next,
            Duration timeout);
}
