package io.kvasir.replication.ratis;

/// The number of groups that a server has memory for. An `OutOfMemoryError` can hit any thread and
/// ends the server, so the limit is checked before a group is created.
///
/// @param groupsMax the limit on running groups
record GroupMemory(int groupsMax) {
    /// An idle group uses a tenth of this. One that receives writes also has entries, queues and
    /// buffers.
    private static final long GROUP_BYTES = 512 << 10;

    /// Groups may use 1/`HEAP_PART` of the heap.
    private static final int HEAP_PART = 2;

    /// 1/`RESERVE_PART` is reserved for groups that must be created: the children of committed
    /// splits.
    private static final int RESERVE_PART = 16;

    static GroupMemory ofProcess() {
        long bytes = Runtime.getRuntime().maxMemory() / HEAP_PART;
        return new GroupMemory(Math.clamp(bytes / GROUP_BYTES, 1, Integer.MAX_VALUE));
    }

    /// The number of groups that can be added without using the reserve.
    int replicaCapacity(int running) {
        return Math.max(0, groupsMax - groupsMax / RESERVE_PART - running);
    }

    /// Whether one more group fits, including the reserve.
    boolean hasCapacity(int running) {
        return running < groupsMax;
    }
}
