package io.kvasir.control.service;

import java.util.Map;
import java.util.SortedMap;
import org.pcollections.TreePMap;

/// The gRPC addresses of the voting control planes, by id; those of the settings until the voters
/// are known.
public final class MemberAddresses {
    private volatile SortedMap<String, String> addresses = TreePMap.empty();

    private volatile boolean advertised;

    /// Declares that others can reach even a sole voter at its address here.
    public void advertise() {
        advertised = true;
    }

    /// A sole voter may know only the address that it binds.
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
