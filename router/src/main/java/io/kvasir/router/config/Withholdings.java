package io.kvasir.router.config;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Iterables;
import com.google.common.hash.Hashing;
import io.kvasir.access.policy.AccessRequest;
import io.kvasir.access.policy.Account;
import io.kvasir.access.policy.ConditionKey;
import io.kvasir.access.role.Role;
import io.kvasir.access.user.User;
import io.kvasir.access.user.Users;
import io.kvasir.access.user.UsersDocument;
import io.kvasir.archive.format.ArchiveKeys;
import io.kvasir.archive.format.ConfigCopies;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.internal.v1.ConfigDocument;
import io.kvasir.proto.internal.v1.Withholding;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The rules that keep the users' new secrets from an archive that a former administrator may read
/// (decision 58).
///
/// An administrator can point the backups at a store and a key of their own. The next copy of the
/// users would then hand them the key that has replaced theirs. So the edit that ends an
/// administrator's access also begins a *withholding*. It is part of the users' document, so no
/// router can have the new secrets without it. It lists the secrets from before, and copies have
/// only those. They still show every other change, so that a rebuild revives no removed key. Only
/// an [ArchiveConfirmation] ends it.
///
/// A copy also has a fingerprint of each secret that it lacks, under a key that no archive gets. A
/// server with older users can therefore tell which of its secrets are still valid.
public final class Withholdings {
    /// Each of these is enough to choose the archive, or to gain the right to.
    private static final List<String> ADMINISTRATION =
            List.of(
                    "kvasir:ChangeBackupSetup",
                    "kvasir:ChangeSettings",
                    "kvasir:PutUsers",
                    "kvasir:CreateJoinToken");

    private Withholdings() {}

    /// Whether an edit leaves an administrator with no credential that still administers. A
    /// rotation in two steps always keeps one.
    static boolean endsAdministrator(String before, String after, Account account) {
        List<Set<String>> old;
        try {
            old = administrators(before.isBlank() ? UsersDocument.EMPTY : before, account);
        } catch (InvalidArgumentException unreadable) {
            return true;
        }
        Set<String> kept =
                administrators(after, account).stream()
                        .flatMap(Set::stream)
                        .collect(Collectors.toSet());
        return old.stream().anyMatch(credentials -> Collections.disjoint(kept, credentials));
    }

    /// Returns the credentials of each administrator. Those of a role are the users and the tokens
    /// that it trusts, and the session keys, with which its sessions can be made.
    private static List<Set<String>> administrators(String text, Account account) {
        Users users = Users.parse(text);
        ObjectNode file = UsersDocument.parse(text);
        List<Set<String>> all = new ArrayList<>();
        Set<String> trusted = new HashSet<>();
        for (Role role : users.roles().all()) {
            JsonNode definition = file.path("roles").path(role.name());
            List<String> subjects = texts(definition.path("subject")).toList();
            if (Stream.concat(Stream.of(""), subjects.stream())
                    .anyMatch(subject ->
                            mayAdminister(
                                    new User(role.identity("any", subject), List.of()), account))) {
                trusted.addAll(role.users());
                all.add(texts(file.path("sessionKeys")).collect(Collectors.toSet()));
                JsonNode issuer = file.path("issuers").path(definition.path("issuer").asText());
                trustedTokens(role, issuer, subjects).map(Set::of).forEach(all::add);
            }
        }
        for (User user : users.all()) {
            if (!user.keyIds().isEmpty()
                    && (trusted.contains(user.name()) || mayAdminister(user, account))) {
                all.add(
                        user.keyIds().stream()
                                .map(id -> id + " " + users.secrets().get(id))
                                .collect(Collectors.toSet()));
            }
        }
        return all;
    }

    /// Each value that a role accepts for a claim may stand for another person.
    private static Stream<String> trustedTokens(Role role, JsonNode issuer, List<String> subjects) {
        Map<String, List<String>> claims = new TreeMap<>(role.patterns());
        claims.merge("sub", subjects, (_, own) -> own);
        String trust =
                List.of(role.name(), issuer.path("url"), issuer.path("keysUrl"), claims.keySet())
                        .toString();
        return claims.entrySet().stream()
                .flatMap(claim ->
                        claim.getValue().stream()
                                .map(value -> trust + claim.getKey() + "=" + value));
    }

    private static boolean mayAdminister(User user, Account account) {
        return ADMINISTRATION.stream()
                .map(action ->
                        AccessRequest.builder(account, action, "*", Instant.EPOCH)
                                .unknown(ConditionKey.values())
                                .build())
                .anyMatch(request -> user.decide(request, Optional.empty()).isAllowed());
    }

    /// Returns the withholding for the edit of a document. An earlier one stays as it is, because
    /// the secrets since are still new to the archive.
    static Withholding begun(ConfigDocument before) {
        if (before.hasWithholding()) {
            return before.getWithholding();
        }
        return Withholding.newBuilder()
                .setKey(ArchiveKeys.generate())
                .addAllKnown(
                        secrets(UsersDocument.parse(before.getText())).map(Secret::hash).toList())
                .build();
    }

    /// Returns the users as an archive may have them.
    public static ConfigDocument archivable(ConfigDocument users) {
        if (!users.hasWithholding()) {
            return users;
        }
        Withholding.Builder withholding =
                users.getWithholding().toBuilder().clearKey().clearWithheld();
        Set<Long> known = Set.copyOf(withholding.getKnownList());
        ObjectNode file = UsersDocument.parse(users.getText());
        for (Secret secret : secrets(file).filter(each -> !known.contains(each.hash())).toList()) {
            withholding.addWithheld(secret.fingerprint(users.getWithholding()));
            secret.removeFrom(file);
        }
        if (file.get("sessionKeys") instanceof ArrayNode keys && keys.isEmpty()) {
            keys.add(ConfigCopies.WITHHELD);
        }
        return users.toBuilder().setText(file.toString()).setWithholding(withholding).build();
    }

    /// Gives an archive's users those of their withheld secrets that an earlier version has.
    ///
    /// @return users whose withholding lists the secrets that are still missing
    public static ConfigDocument completed(ConfigDocument archived, ConfigDocument earlier) {
        if (!archived.hasWithholding()) {
            return archived;
        }
        Set<Long> missing = new LinkedHashSet<>(archived.getWithholding().getWithheldList());
        ObjectNode file = UsersDocument.parse(archived.getText());
        for (Secret secret : secrets(UsersDocument.parse(earlier.getText())).toList().reversed()) {
            if (missing.remove(secret.fingerprint(earlier.getWithholding()))) {
                secret.addTo(file);
            }
        }
        var withholding =
                archived.getWithholding().toBuilder()
                        .setKey(ArchiveKeys.generate())
                        .clearWithheld()
                        .addAllWithheld(missing);
        return archived.toBuilder().setText(file.toString()).setWithholding(withholding).build();
    }

    /// A member of the users file that holds a secret, or an element of that member.
    ///
    /// @param user the owner of an access key; otherwise empty
    private record Secret(String user, String member, JsonNode value) {
        long hash() {
            String text = (value.isObject() ? value.path("secret") : value).asText();
            return Hashing.sha256().hashString(text, StandardCharsets.UTF_8).asLong();
        }

        long fingerprint(Withholding withholding) {
            return Hashing.sha256()
                    .newHasher()
                    .putBytes(withholding.getKey().toByteArray())
                    .putString(List.of(user, member, value).toString(), StandardCharsets.UTF_8)
                    .hash()
                    .asLong();
        }

        void removeFrom(ObjectNode file) {
            if (member.equals("clientSecret")) {
                file.withObjectProperty("console").remove(member);
            } else {
                var _ = Iterables.removeIf(list(file), value::equals);
            }
        }

        /// The first session key signs, and a withheld one is newer than the others.
        void addTo(ObjectNode file) {
            if (member.equals("clientSecret")) {
                file.withObjectProperty("console").set(member, value);
            } else {
                list(file).insert(0, value);
            }
        }

        private ArrayNode list(ObjectNode file) {
            ObjectNode parent =
                    user.isEmpty()
                            ? file
                            : file.withObjectProperty("users").withObjectProperty(user);
            List<JsonNode> present = elements(parent.path(member)).toList();
            return parent.putArray(member).addAll(present);
        }
    }

    private static Stream<Secret> secrets(ObjectNode file) {
        return Stream.of(
                        file.path("users")
                                .propertyStream()
                                .flatMap(user ->
                                        user.getValue()
                                                .path("keys")
                                                .valueStream()
                                                .map(key ->
                                                        new Secret(user.getKey(), "keys", key))),
                        elements(file.path("sessionKeys"))
                                .map(key -> new Secret("", "sessionKeys", key)),
                        elements(file.path("console").path("clientSecret"))
                                .map(text -> new Secret("", "clientSecret", text)))
                .flatMap(each -> each);
    }

    /// A single value may stand for a list.
    private static Stream<JsonNode> elements(JsonNode node) {
        return node.isArray() || node.isMissingNode() ? node.valueStream() : Stream.of(node);
    }

    private static Stream<String> texts(JsonNode node) {
        return elements(node).map(JsonNode::asText);
    }
}
