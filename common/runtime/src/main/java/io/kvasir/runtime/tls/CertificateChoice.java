package io.kvasir.runtime.tls;

import io.kvasir.proto.tls.TlsMaterial;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/// The choice between a machine's two certificates, by the name that a client asks for (SNI).
///
/// Every machine of `kvasir start` has a certificate from the cluster's own authority. It can also
/// have a *custom* one, from an authority that the company's applications and browsers already
/// trust. A handshake presents only one, and the other kind of client would reject it. The rules:
///
/// - A client that names no host gets the cluster's. TLS clients send no name for an IP address.
/// - A name that the custom certificate lists exactly gets that certificate.
/// - A name that it matches only by a wildcard gets it too, unless the cluster's lists that name.
/// - On the gRPC port, the machine's own host always gets the cluster's, because the local command
///   and linked regions dial it and trust nothing else.
///
/// Example: the machine `n1.example.net` has the shared name `old.example.net`, and a custom
/// certificate for `*.example.net`. Clients of `db.example.net` get the custom certificate. Those
/// of the other two names keep the cluster's.
///
/// @param keepsHost whether the last rule applies
public record CertificateChoice(TlsMaterial cluster, TlsMaterial custom, boolean keepsHost) {
    /// Whether a client that asks for this name gets the custom certificate.
    public boolean isCustom(String name) {
        Optional<CertificateNames> offered = offered();
        if (offered.isEmpty() || !offered.get().covers(name)) {
            return false;
        }
        X509Certificate own = cluster.chain().getFirst();
        if (keepsHost && CertificateNames.first(own).filter(name::equalsIgnoreCase).isPresent()) {
            return false;
        }
        return offered.get().dnsNames().stream().anyMatch(name::equalsIgnoreCase)
                || !CertificateNames.of(own).covers(name);
    }

    /// The names at which clients get the custom certificate, without its wildcards.
    public List<String> customNames() {
        return offered().stream()
                .flatMap(names -> names.dnsNames().stream())
                .filter(name -> !name.contains("*") && isCustom(name))
                .toList();
    }

    /// Whether a loaded certificate has a name that a client can ask for.
    public static boolean hasDnsName(TlsMaterial custom) {
        return !CertificateNames.of(custom.chain().getFirst()).dnsNames().isEmpty();
    }

    /// Empty until the custom certificate's files have been valid once.
    private Optional<CertificateNames> offered() {
        return custom.chain().stream().findFirst().map(CertificateNames::of);
    }
}
