package io.kvasir.machine;

import com.google.protobuf.InvalidProtocolBufferException;
import io.kvasir.model.cluster.Level;
import io.kvasir.proto.internal.v1.Ages;
import io.kvasir.proto.internal.v1.Location;
import io.kvasir.proto.internal.v1.Machine;
import io.kvasir.runtime.tls.MemberTls;
import java.util.Map;

/// The newest location and age that a machine has learned of each member, for all its threads. A
/// new location takes effect in the address book at once. The [Agent] stores the locations with the
/// member list, and [Presence] stores the ages.
final class Sightings {
    private final MemberTls tls;
    private final Ages.Builder ages;
    private Members members;

    Sightings(MachineDirectory directory, MemberTls tls) {
        this.tls = tls;
        ages = stored(directory).toBuilder();
        members = new Members(directory.members());
        tls.setAddresses(members.list());
    }

    /// Without the file, the directory counts as older than any that its peers have seen.
    private static Ages stored(MachineDirectory directory) {
        try {
            return directory.has(MachineDirectory.AGES)
                    ? Ages.parseFrom(directory.bytes(MachineDirectory.AGES))
                    : Ages.getDefaultInstance();
        } catch (InvalidProtocolBufferException _) {
            return Ages.getDefaultInstance();
        }
    }

    synchronized Members members() {
        return members;
    }

    /// Replaces the member list, and returns it with the locations that are newer than its own.
    synchronized Members replace(Members next) {
        members = next.withLocations(members.locations());
        tls.setAddresses(members.list());
        return members;
    }

    synchronized void addLocations(Map<String, Location> locations) {
        members = members.withLocations(locations);
        tls.setAddresses(members.list());
    }

    /// The ages of the current members.
    synchronized Ages ages() {
        // After a rollback, 0.6.0 lets a machine change its address only if it finds this level.
        Ages.Builder current = Ages.newBuilder().setLevel(Level.MINIMUM.value());
        for (Machine each : members.current()) {
            current.putById(each.getId(), age(each.getId()));
        }
        return current.build();
    }

    synchronized long age(String id) {
        return ages.getByIdOrDefault(id, 0);
    }

    synchronized void addAge(String id, long age) {
        ages.putById(id, Math.max(age(id), age));
    }

    synchronized void addAges(Ages other) {
        other.getByIdMap().forEach(this::addAge);
    }
}
