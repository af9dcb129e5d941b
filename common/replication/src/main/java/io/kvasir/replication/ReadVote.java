package io.kvasir.replication;

/// A follower's response to a term query that the leader did not have to send, because the reads
/// came from the follower's machine (decision 22). It is valid only for reads that had arrived
/// there before it was cast.
///
/// @param voter the follower's replica id, as text
/// @param age,seen the age of the follower's disk toward the leader, and the highest age that it
///   has seen of the leader's (decision 61)
public record ReadVote(String voter, long term, long age, long seen) {}
