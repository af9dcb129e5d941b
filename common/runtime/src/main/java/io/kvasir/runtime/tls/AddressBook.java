package io.kvasir.runtime.tls;

import com.google.protobuf.ByteString;
import io.kvasir.proto.MachineAddresses;
import io.kvasir.proto.internal.v1.Machine;
import io.kvasir.proto.internal.v1.MachineAddress;
import io.kvasir.proto.internal.v1.MemberList;
import io.kvasir.proto.v1.MachineStatus.State;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// A lookup table from stored addresses to machines (decision 56). Raft and the partition map keep
/// the address under which a machine joined, its *name*, even after the machine has moved. This
/// table gives the current host and the key of the machine with that name.
///
/// Example: a machine joined at 10.0.0.1 and has moved to 10.0.1.7. Raft still dials
/// `10.0.0.1:7601`. [MemberResolver] connects to 10.0.1.7 instead, and [MemberTls] closes the
/// connection unless that machine's key responds.
///
/// @param byName the machines by the host of their name, in lower case
record AddressBook(Map<String, List<Machine>> byName) {
    static final AddressBook EMPTY = new AddressBook(Map.of());

    record Entry(String host, ByteString key) {}

    static AddressBook of(MemberList members) {
        return new AddressBook(
                members.getMachinesList().stream()
                        .collect(
                                Collectors.groupingBy(each ->
                                        each.getAddress().getHost().toLowerCase(Locale.ROOT))));
    }

    /// Returns the machines that a `host:port` may name. Normally that is one. For a storage port
    /// it is all machines whose names have that host, because the member list does not record that
    /// port.
    ///
    /// A removed machine is returned as long as no member has taken its name. Otherwise the address
    /// would be dialed as it is, and could reach another member that has moved to that host.
    List<Entry> find(String address) {
        int port = MachineAddresses.port(address);
        List<Machine> all =
                byName.getOrDefault(
                        MachineAddresses.host(address).toLowerCase(Locale.ROOT), List.of());
        List<Machine> members =
                all.stream().filter(each -> each.getState() != State.REMOVED).toList();
        List<Machine> exact =
                members.stream().filter(each -> hasPort(each.getAddress(), port)).toList();
        return (!exact.isEmpty() ? exact : !members.isEmpty() ? members : all)
                .stream()
                        .map(each ->
                                new Entry(MachineAddresses.current(each).getHost(), each.getKey()))
                        .toList();
    }

    /// The id of the member with this key.
    Optional<String> member(ByteString key) {
        return byName.values().stream()
                .flatMap(List::stream)
                .filter(each -> each.getState() != State.REMOVED && each.getKey().equals(key))
                .map(Machine::getId)
                .findAny();
    }

    private static boolean hasPort(MachineAddress address, int port) {
        return port == address.getAgentPort()
                || port == address.getControlPort()
                || port == address.getControlRaftPort()
                || port == address.getRaftPort();
    }
}
