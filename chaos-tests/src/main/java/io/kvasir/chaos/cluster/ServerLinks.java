package io.kvasir.chaos.cluster;

import java.util.List;

/// The links between servers, with each direction controlled separately.
public interface ServerLinks {
    /// The name of the run's clients as a link endpoint.
    String CLIENTS = "clients";

    /// Drops all packets from one server to another.
    void cut(String from, String to);

    /// Drops a share of the packets between one server and all others.
    ///
    /// @param percent 1 to 99
    void lose(String server, int percent);

    /// Limits a server's outgoing bandwidth. Packets queue, and are dropped if they would wait
    /// long.
    ///
    /// @param burstBytes the bytes that may pass at once after an idle period
    /// @param queueMillis the maximum queueing delay
    void slow(String server, int kilobytesPerSecond, int burstBytes, int queueMillis);

    /// Limits the bandwidth of what one port of a server sends to some other servers.
    void slowPort(String server, int port, List<String> others, int kilobytesPerSecond);

    /// Delays each of a server's outgoing packets by a random time.
    void delay(String server, DelayRange range);

    /// Delays a server's packets from some others for the rest of the run. It is not a fault.
    void separate(String server, List<String> others, DelayRange range);

    /// The address at which servers reach this process.
    String clientsAddress();

    /// Removes all network faults.
    void healAll();
}
