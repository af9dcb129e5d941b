package io.kvasir.router.config;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Iterables;
import com.google.common.hash.Hashing;
import io.kvasir.access.policy.AccessRequest;
import io.kvasir.access.policy.Account;
import io.kvasir.access.policy.ConditionKey;
import io.kvasir.access.user.User;
import io.kvasir.access.user.Users;
import io.kvasir.access.user.UsersDocument;
import io.kvasir.archive.format.ConfigCopies;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.internal.v1.ConfigDocument;
import io.kvasir.proto.internal.v1.Withholding;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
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
final class Withholdings {
    /// Each of these is enough to choose the archive, or to gain the right to.
    private static final List<String> ADMINISTRATION =
            List.of(
                    "kvasir:ChangeBackupSetup",
                    "kvasir:ChangeSettings",
                    "kvasir:PutUsers",
                    "kvasir:CreateJoinToken");

    private Withholdings() {}

    /// Whether an edit leaves an administrator with no key that still administers. A rotation in
    /// two steps always keeps one.
    static boolean endsAdministrator(String before, String after, Account account) {
        List<Set<String>> old;
        try {
            old = administratorsSecrets(before.isBlank() ? UsersDocument.EMPTY : before, account);
        } catch (InvalidArgumentException unreadable) {
            return true;
        }
        Set<String> kept =
                administratorsSecrets(after, account).stream()
                        .flatMap(Set::stream)
                        .collect(Collectors.toSet());
        return old.stream().anyMatch(secrets -> Collections.disjoint(kept, secrets));
    }

    private static List<Set<String>> administratorsSecrets(String text, Account account) {
        Users users = Users.parse(text);
        return users.all().stream()
                .filter(user -> !user.keyIds().isEmpty() && mayAdminister(user, account))
                .map(user ->
                        user.keyIds().stream()
                                .map(id -> id + " " + users.secrets().get(id))
                                .collect(Collectors.toSet()))
                .toList();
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
        ObjectNode file = UsersDocument.parse(before.getText());
        Stream<JsonNode> secrets =
                Stream.of(
                                file.path("users")
                                        .valueStream()
                                        .flatMap(user -> user.path("keys").valueStream())
                                        .map(key -> key.path("secret")),
                                sessionKeys(file),
                                Stream.of(file.path("console").path("clientSecret")))
                        .flatMap(each -> each);
        return Withholding.newBuilder()
                .addAllKnown(secrets.map(Withholdings::hash).toList())
                .build();
    }

    /// Returns the users as an archive may have them.
    static ConfigDocument archivable(ConfigDocument users) {
        if (!users.hasWithholding()) {
            return users;
        }
        Set<Long> known = Set.copyOf(users.getWithholding().getKnownList());
        Predicate<JsonNode> isNew = secret -> !known.contains(hash(secret));
        ObjectNode file = UsersDocument.parse(users.getText());
        for (JsonNode user : file.path("users")) {
            var _ = Iterables.removeIf(user.path("keys"), key -> isNew.test(key.path("secret")));
        }
        if (file.has("sessionKeys")) {
            // It is one text, or a list that must not be empty.
            List<JsonNode> kept = sessionKeys(file).filter(isNew.negate()).toList();
            file.putArray("sessionKeys").addAll(kept);
            if (kept.isEmpty()) {
                file.withArrayProperty("sessionKeys").add(ConfigCopies.WITHHELD);
            }
        }
        if (file.get("console") instanceof ObjectNode console
                && isNew.test(console.path("clientSecret"))) {
            console.remove("clientSecret");
        }
        return users.toBuilder().setText(file.toString()).build();
    }

    private static Stream<JsonNode> sessionKeys(ObjectNode file) {
        JsonNode keys = file.path("sessionKeys");
        return keys.isArray() ? keys.valueStream() : Stream.of(keys);
    }

    private static long hash(JsonNode secret) {
        return Hashing.sha256().hashString(secret.asText(), StandardCharsets.UTF_8).asLong();
    }
}
