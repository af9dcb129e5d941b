/// A leader's decisions about each follower: what to send, when to snapshot, how much log to hold.
/// Pure: observations in, decisions out; no clock, no I/O, no Ratis.
@NullMarked
package io.kvasir.replication.progress;

import org.jspecify.annotations.NullMarked;
