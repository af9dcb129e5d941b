/// The counters with which servers notice that a disk went back in time. No Ratis, no network.
@NullMarked
package io.kvasir.replication.age;

import org.jspecify.annotations.NullMarked;
