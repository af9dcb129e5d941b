package io.kvasir.runtime.tls;

import java.net.InetAddress;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The hosts that a certificate is valid for, by the rules of the JDK's TLS clients.
///
/// @param commonNames those of the subject, which count only if there is no DNS name
record CertificateNames(List<String> dnsNames, List<String> addresses, List<String> commonNames) {
    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;
    private static final Pattern COMMON_NAME = Pattern.compile("(?:^|[,+])CN=([^,+]+)");

    static CertificateNames of(X509Certificate certificate) {
        return new CertificateNames(
                alternatives(certificate, DNS_NAME),
                alternatives(certificate, IP_ADDRESS),
                COMMON_NAME
                        .matcher(certificate.getSubjectX500Principal().getName())
                        .results()
                        .limit(1)
                        .map(name -> name.group(1))
                        .toList());
    }

    /// The first alternative name. In a machine's certificate, that is the machine's host.
    static Optional<String> first(X509Certificate certificate) {
        return alternatives(certificate).findFirst().map(name -> String.valueOf(name.get(1)));
    }

    private static List<String> alternatives(X509Certificate certificate, int type) {
        return alternatives(certificate)
                .filter(name -> name.getFirst().equals(type))
                .map(name -> String.valueOf(name.get(1)))
                .toList();
    }

    private static Stream<List<?>> alternatives(X509Certificate certificate) {
        try {
            return Stream.ofNullable(certificate.getSubjectAlternativeNames())
                    .flatMap(Collection::stream);
        } catch (CertificateParsingException _) {
            return Stream.empty();
        }
    }

    /// Returns why a server must not replace this certificate with `next`, or empty if it may. The
    /// new one must cover each of the server's hosts that this one covers. If this one covers none,
    /// as when the server binds all interfaces and does not know the name that its callers use, it
    /// is enough that the two certificates share a name.
    ///
    /// @param hosts those of the server, as far as it knows them
    Optional<String> objectionTo(CertificateNames next, List<String> hosts) {
        List<String> own = hosts.stream().filter(this::covers).distinct().toList();
        List<String> lost =
                own.isEmpty() && !overlaps(next)
                        ? all()
                        : own.stream().filter(host -> !next.covers(host)).toList();
        return lost.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "is valid for %s, and no longer for this server's %s; if that is intended, restart the server"
                                .formatted(next.all(), lost));
    }

    private boolean overlaps(CertificateNames other) {
        return all().stream().anyMatch(other::covers)
                || other.all().stream().anyMatch(this::covers);
    }

    List<String> all() {
        return Stream.concat(dnsNames.stream(), addresses.stream()).toList();
    }

    boolean covers(String host) {
        Optional<InetAddress> address = literal(host);
        return address.isPresent()
                ? addresses.stream().map(CertificateNames::literal).anyMatch(address::equals)
                : (dnsNames.isEmpty() ? commonNames : dnsNames)
                        .stream().anyMatch(name -> matches(name, host));
    }

    private static boolean matches(String name, String host) {
        return host.matches(
                Stream.of(name.split("\\*", -1))
                        .map(Pattern::quote)
                        .collect(Collectors.joining("[^.]*", "(?i)", "\\.?")));
    }

    private static Optional<InetAddress> literal(String host) {
        try {
            return Optional.of(InetAddress.ofLiteral(host));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
