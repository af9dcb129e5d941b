package io.kvasir.proto.tls;

import java.security.cert.X509Certificate;
import java.util.Locale;
import javax.naming.InvalidNameException;
import javax.naming.directory.Attribute;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;

/// The rights of a certificate on internal ports, named by its organizational unit (OU).
public enum Role {
    /// Storage nodes and control planes, which may call everything.
    MEMBER,
    /// Routers and direct clients, which may access data and administer tables and the cluster.
    ROUTER;

    /// The value of the OU.
    public String unit() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// Whether the certificate has this role's rights. A member has those of a router too.
    public boolean isGrantedTo(X509Certificate certificate) {
        try {
            for (Rdn part :
                    new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
                Attribute units = part.toAttributes().get("OU");
                if (units != null && (units.contains(unit()) || units.contains(MEMBER.unit()))) {
                    return true;
                }
            }
            return false;
        } catch (InvalidNameException e) {
            return false;
        }
    }
}
