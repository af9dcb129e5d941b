package io.kvasir.replication.ratis;

import io.kvasir.replication.ReplicationMetrics;
import io.kvasir.replication.age.AgeLedger;
import io.kvasir.replication.log.LogWriter;
import io.kvasir.replication.ratis.convert.RatisNames;
import io.kvasir.replication.ratis.read.Promises;
import io.kvasir.replication.ratis.read.TermClient;
import io.kvasir.replication.ratis.storage.EntryMemory;
import io.kvasir.replication.ratis.storage.GroupFiles;
import io.kvasir.replication.ratis.storage.LogReader;
import io.kvasir.replication.ratis.transport.GroupGate;
import io.kvasir.replication.ratis.transport.LogConnections;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;

/// The resources that all groups of a server share.
///
/// @param client the client id of this process's appends, random at each start
/// @param callIds the source of call ids for appends and commands
/// @param writer the writer of all groups' logs
/// @param gate the lock for local calls to Ratis that append or elect
/// @param terms the client for ReadIndex term queries
/// @param clock the timer, for tasks that do not block
/// @param promises the leases that local replicas have granted
/// @param connections the connections from local leaders to their followers
/// @param reader the reader of evicted entries
/// @param entries the heap budget for cached entries
/// @param appliers the threads that apply entries, in turns
/// @param responding the executor for the replicas' asynchronous tasks
/// @param blocking the executor for work that may block on Ratis's locks or on the disk
record ServerContext(
        RatisConfig config,
        RaftServer server,
        ClientId client,
        AtomicLong callIds,
        GroupFiles files,
        LogWriter writer,
        SnapshotInstaller installer,
        GroupGate gate,
        TermClient terms,
        ScheduledExecutorService clock,
        Promises promises,
        AgeLedger ages,
        LogConnections connections,
        LogReader reader,
        EntryMemory entries,
        Executor appliers,
        Executor responding,
        Executor blocking,
        FatalHandler fatal,
        ReplicationMetrics metrics) {
    RaftPeerId self() {
        return RatisNames.peer(config.self());
    }
}
