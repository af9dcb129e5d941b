package io.kvasir.cli.kubernetes;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvasir.access.syntax.StrictJson;
import io.kvasir.access.user.AccessKey;
import io.kvasir.access.user.User;
import io.kvasir.access.user.Users;
import io.kvasir.access.user.UsersDocument;
import io.kvasir.certificates.CertificateAuthority;
import io.kvasir.certificates.SigningRequests;
import io.kvasir.certificates.SigningRequests.Keyed;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.v1.GetUsersResponse;
import io.kvasir.proto.v1.PutUsersRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// The secrets that the Helm chart generates for a release.
///
/// - `ca-key`: the authority, which never expires. No other pod gets it.
/// - `ca`: the certificates of all authorities that the release has had, which every pod trusts.
/// - `member` and `router`: the servers' certificates and keys.
/// - `local-key`: the routers' local key. It is an administrator whatever users the cluster holds,
///   so a release whose secrets were deleted is not locked out of its old volumes.
/// - `admin`: a key of the user `admin`. It is `pending` until the cluster has it.
///
/// Each step reads one secret, and writes it by compare-and-set only if it is absent or outdated. A
/// later step uses what is stored, never what this process has generated. So a run can crash at any
/// point or overlap with another, and all certificates still come from the stored authority.
///
/// If `ca-key` is lost, a new authority is added to `ca`. The servers' certificates stay until they
/// are due, so that all pods trust the new authority before any presents it.
public final class ReleaseSecrets {
    static final Duration VALIDITY = Duration.ofDays(CertificateAuthority.CERTIFICATE_DAYS_DEFAULT);

    /// A certificate is renewed once it has less time left.
    static final Duration REMAINING_MIN = Duration.ofDays(240);

    private static final String ADMIN = "admin";
    private static final String LOCAL_KEY = "local-key";
    private static final String ID = "AWS_ACCESS_KEY_ID";
    private static final String SECRET = "AWS_SECRET_ACCESS_KEY";
    private static final String STATUS = "status";
    private static final String PENDING = "pending";
    private static final String CERTIFICATE = "tls.crt";
    private static final String KEY = "tls.key";
    private static final String AUTHORITIES = "ca.crt";

    private final SecretStore store;

    public ReleaseSecrets(SecretStore store) {
        this.store = store;
    }

    /// Creates the authority, and issues the certificates that are absent, due, or for other hosts.
    public void ensureCertificates(
            List<String> memberHosts, List<String> routerHosts, Instant now) {
        Map<String, String> stored =
                store.createIfAbsent("ca-key", entries(SigningRequests.newAuthority()));
        Keyed authority = new Keyed(entry(stored, KEY), entry(stored, CERTIFICATE));
        Map<String, String> trusted =
                store.update(
                        "ca",
                        old -> {
                            String all = old.getOrDefault(AUTHORITIES, "");
                            return all.contains(authority.document())
                                    ? old
                                    : Map.of(AUTHORITIES, authority.document() + all);
                        });
        List<String> authorities =
                List.of(entry(trusted, AUTHORITIES).split("(?=-----BEGIN CERTIFICATE)", -1));
        ensureCertificate("member", memberHosts, authority, authorities, now);
        ensureCertificate("router", routerHosts, authority, authorities, now);
    }

    /// Rejects an unattended run that would replace the authority without an overlap.
    void requireAuthority() {
        if (store.read("ca-key").data().isEmpty() && store.read("ca").data().isEmpty()) {
            throw new InvalidArgumentException(
                    "the release's authority is missing; restore its secrets, or replace them as the chart's README says");
        }
    }

    private void ensureCertificate(
            String role, List<String> hosts, Keyed issuer, List<String> trusted, Instant now) {
        store.update(
                role,
                old -> {
                    if (old.containsKey(KEY)
                            && trusted.stream().anyMatch(each -> lasts(old, each, hosts, now))) {
                        return old;
                    }
                    Keyed request = SigningRequests.newRequest();
                    String signed =
                            SigningRequests.sign(
                                    issuer, request.document(), role, role, hosts, now, VALIDITY);
                    return entries(new Keyed(request.key(), signed));
                });
    }

    private static boolean lasts(
            Map<String, String> secret, String authority, List<String> hosts, Instant now) {
        try {
            return SigningRequests.validity(secret.getOrDefault(CERTIFICATE, ""), authority, hosts)
                    .filter(valid -> valid.covers(now, now.plus(REMAINING_MIN)))
                    .isPresent();
        } catch (IllegalArgumentException malformed) {
            return false;
        }
    }

    /// Creates the local key, and with it the administrator's. An operator can delete the latter
    /// alone, and it stays deleted.
    public void ensureKeys() {
        if (store.read(LOCAL_KEY).data().isEmpty()) {
            var _ = createAdminKey();
            AccessKey key = new AccessKey("owner-kubernetes", AccessKey.generate().secret());
            String line = key.id() + " " + key.secret() + "\n";
            store.createIfAbsent(
                    LOCAL_KEY, Map.of(ID, key.id(), SECRET, key.secret(), "credentials", line));
        }
    }

    private Map<String, String> createAdminKey() {
        AccessKey key = AccessKey.generate();
        return store.createIfAbsent(
                ADMIN, Map.of(ID, key.id(), SECRET, key.secret(), STATUS, PENDING));
    }

    /// Gives the user `admin` its key, if that is pending or the cluster has never held users. A
    /// key that an operator has revoked therefore stays revoked. No other key is removed, and an
    /// existing user's policies stay.
    ///
    /// @param put replaces the users, and throws if they have changed since `users` was read
    /// @return whether the user has the key
    boolean ensureAdministrator(GetUsersResponse users, Consumer<PutUsersRequest> put) {
        boolean isNew = users.getVersion() == 0;
        Map<String, String> stored = isNew ? createAdminKey() : store.read(ADMIN).data();
        if (stored.isEmpty()) {
            return false;
        }
        AccessKey key = new AccessKey(entry(stored, ID), entry(stored, SECRET));
        ObjectNode root = UsersDocument.parse(users.getDocument());
        if (!root.path("users").has(ADMIN)) {
            root.withObject("/users/admin/policies")
                    .set(ADMIN, StrictJson.parse(User.ADMIN_POLICY));
        }
        ArrayNode keys = root.withArray("/users/admin/keys");
        boolean hasKey = keys.findValuesAsText("id").contains(key.id());
        boolean isPending = PENDING.equals(stored.get(STATUS));
        if (!hasKey && (isNew || isPending)) {
            if (keys.size() >= Users.KEYS_MAX) {
                throw new InvalidArgumentException(
                        "the user admin already has two keys; to make room for the generated one, run in a router's pod: kvasir user rotate admin --finish");
            }
            keys.add(key.toJson());
            put.accept(
                    PutUsersRequest.newBuilder()
                            .setVersion(users.getVersion())
                            .setDocument(root.toString())
                            .setInherit(true)
                            .build());
            hasKey = true;
        }
        if (isPending) {
            Map<String, String> added = Map.of(ID, key.id(), SECRET, key.secret(), STATUS, "added");
            store.update(ADMIN, old -> old.equals(stored) ? added : old);
        }
        return hasKey;
    }

    private static Map<String, String> entries(Keyed keyed) {
        return Map.of(CERTIFICATE, keyed.document(), KEY, keyed.key());
    }

    private static String entry(Map<String, String> secret, String key) {
        String value = secret.get(key);
        if (value == null) {
            throw new InvalidArgumentException(
                    "a generated secret has %s, but no %s; restore or delete it"
                            .formatted(secret.keySet(), key));
        }
        return value;
    }
}
