package io.kvasir.proto.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;

/// The rejection of a trusted certificate that lacks the [Role] that its peer must have.
public final class MissingRoleException extends CertificateException {
    private static final long serialVersionUID = 1L;

    private final Role role;

    MissingRoleException(X509Certificate peer, Role role) {
        super(
                "the subject '"
                        + peer.getSubjectX500Principal()
                        + "' lacks the role OU="
                        + role.unit());
        this.role = role;
    }

    public Role role() {
        return role;
    }
}
