package io.kvasir.node.service;

import static io.kvasir.runtime.diagnostics.SlowRequests.millis;

import io.kvasir.proto.internal.v1.SlowRequest;

/// Where one request has spent its time on the node, in nanoseconds. The steps of a request follow
/// each other, so the fields need no lock.
final class RequestTimes {
    final long begunNanos;

    /// Queued in the proposer, which includes waits for locks and for records that are not cached.
    private long writeQueue;

    /// For a write, from its proposal until it is applied. For a read, until the replica may serve.
    private long replication;

    private long diskQueue;
    private long disk;

    RequestTimes(long begunNanos) {
        this.begunNanos = begunNanos;
    }

    void proposed(long proposerNanos, long replicationNanos) {
        writeQueue = proposerNanos - replicationNanos;
        replication = replicationNanos;
    }

    void admitted(long nowNanos) {
        replication = nowNanos - begunNanos;
    }

    /// A read's time, without its wait for the log.
    long localNanos(long nowNanos) {
        return nowNanos - begunNanos - replication;
    }

    void read(long queueNanos, long diskNanos) {
        diskQueue += queueNanos;
        disk += diskNanos;
    }

    /// @param syncNanos the node's latest log sync, which for a write is part of its replication
    void describe(SlowRequest.Builder entry, long totalNanos, boolean isRead, long syncNanos) {
        if (isRead) {
            entry.putStages("replication", millis(replication))
                    .putStages("disk_queue", millis(diskQueue))
                    .putStages("disk", millis(disk));
        } else {
            entry.putStages("write_queue", millis(writeQueue))
                    .putStages("replication", millis(replication))
                    .putStages("disk", millis(Math.min(syncNanos, replication)));
        }
        entry.putStages("other", millis(totalNanos - writeQueue - replication - diskQueue - disk));
    }
}
