package io.kvasir.control.service;

import java.util.Map;
import java.util.SortedMap;
import org.pcollections.TreePMap;

/// The gRPC addresses of the voting control planes, by id; those of the settings until the voters
/// are known.
public final class MemberAddresses {
    private volatile SortedMap<String, String> addresses = TreePMap.empty();

    private volatile boolean advertised;

    /// Declares that the addresses are reachable from other machines, even if there is only one
    /// voter.
    public void advertise() {
        advertised = true;
    }

    /// Whether the addresses can be passed on to other servers. A sole voter may know only the
    /// address that it binds, which others may be unable to reach.
    boolean areReachable() {
        return advertised || addresses.size() > 1;
    }

    public void set(Map<String, String> all) {
        addresses = TreePMap.from(all);
    }

    /// Empty if unknown.
    String of(String id) {
        return addresses.getOrDefault(id, "");
    }

    SortedMap<String, String> all() {
        return addresses;
    }
}
