package io.kvasir.control.machine;

import com.google.protobuf.ByteString;
import io.kvasir.control.state.Registry;
import io.kvasir.proto.internal.v1.Machine;
import io.kvasir.proto.internal.v1.MemberList;
import io.kvasir.proto.internal.v1.StoredRegistry;
import java.time.Instant;
import java.util.List;

/// The certificate operations of the leader, on PEM text. Their library is not on the class path of
/// separate servers. Methods throw `InvalidArgumentException` for bad input.
public interface Signer {
    /// Appends a new authority and its key.
    void addAuthority(StoredRegistry.Builder registry);

    /// The fingerprint of the key that has signed a request.
    ByteString keyOf(String request);

    String sign(Registry registry, Machine machine, String request, Instant now);

    /// Whether a certificate needs no renewal.
    boolean isCurrent(MemberList members, Machine machine, String certificate, Instant now);

    void requireHosts(List<String> hosts);
}
