package io.kvasir.router.config;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.grpc.Deadline;
import io.kvasir.access.oidc.Issuer;
import io.kvasir.access.policy.Account;
import io.kvasir.access.policy.ConditionKey;
import io.kvasir.access.policy.Policy;
import io.kvasir.access.syntax.StrictJson;
import io.kvasir.access.user.AccessKey;
import io.kvasir.access.user.Namesakes;
import io.kvasir.access.user.User;
import io.kvasir.access.user.Users;
import io.kvasir.access.user.UsersDocument;
import io.kvasir.files.TimedFiles;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.internal.v1.ChangeConfigRequest;
import io.kvasir.proto.internal.v1.ClusterConfig;
import io.kvasir.proto.internal.v1.ConfigDocument;
import io.kvasir.proto.internal.v1.ConfigStoreGrpc;
import io.kvasir.proto.internal.v1.FetchConfigRequest;
import io.kvasir.proto.v1.ChangeSettingsRequest;
import io.kvasir.proto.v1.ConfigChange;
import io.kvasir.proto.v1.GetUsersResponse;
import io.kvasir.proto.v1.ListSettingsRequest;
import io.kvasir.proto.v1.ListSettingsResponse;
import io.kvasir.proto.v1.PutUsersRequest;
import io.kvasir.proto.v1.UserInPolicies;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.control.ControlPlaneClient;
import io.kvasir.runtime.config.ClusterSetting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/// The editor of the cluster's users and settings. It validates a change against the leader's
/// current version, and replaces only that version. Methods block.
///
/// @param copy this router's own copy
/// @param localKeys the ids in this router's `dynamodb-credentials`
/// @param settingsCheck rejects a change that this router could not apply
public record ConfigEditor(
        ControlPlaneClient controlPlane,
        Supplier<ClusterConfig> copy,
        Account account,
        Set<String> localKeys,
        PrivateFiles privateFiles,
        Consumer<ChangeSettingsRequest> settingsCheck) {
    /// A document must fit in one entry of the control plane's log.
    static final int USERS_BYTES_MAX = 1_000_000;

    public GetUsersResponse users(Deadline deadline) {
        ConfigDocument stored = read(ClusterConfig::getUsers, deadline);
        return GetUsersResponse.newBuilder()
                .setVersion(stored.getVersion())
                .setDocument(new UsersDocument(stored).redacted())
                .setRegion(account.region())
                .setAccount(account.id())
                .build();
    }

    /// @param callerKey the id of the caller's access key
    /// @param audit receives the difference, before it is committed
    /// @param review receives the users before and after, and may reject the change
    /// @param references searches the resource policies for users
    public ConfigChange putUsers(
            PutUsersRequest request,
            String callerKey,
            Deadline deadline,
            Consumer<Map<String, ?>> audit,
            BiConsumer<String, String> review,
            Function<Function<Policy, Set<String>>, List<UserInPolicies>> references) {
        ConfigDocument stored = read(ClusterConfig::getUsers, deadline);
        if (stored.getVersion() != request.getVersion()) {
            throw new RequestFailedException(
                    ErrorCode.CONDITION_FAILED, "the users have changed since they were read");
        }
        UsersDocument before = new UsersDocument(stored);
        String given = before.restored(request.getDocument());
        // A document with placeholders for its secrets is an edit of the stored version, which may
        // be outdated. So only a complete one is a restore, or may discard the servers' copies.
        boolean isComplete = !UsersDocument.hasPlaceholders(request.getDocument());
        boolean restores = request.getRestores() && isComplete;
        String text = restores ? keepingCaller(stored.getText(), given, callerKey) : given;
        check(before.redacted(), text);
        if (!restores) {
            review.accept(before.redacted(), text);
        }
        if (!request.getInherit() && !restores && stored.getVersion() > 0) {
            ObjectNode old = UsersDocument.parse(stored.getText());
            ObjectNode next = UsersDocument.parse(text);
            Set<String> added = Namesakes.added(old, next);
            Namesakes.requireNoHeir(
                    old, next, references.apply(policy -> policy.favouredAmong(added)));
        }
        audit.accept(before.changesTo(text));
        ConfigDocument.Builder edited = stored.toBuilder().setText(text);
        boolean withholds =
                request.getWithholdsSecrets()
                        || Withholdings.endsAdministrator(stored.getText(), text, account);
        if (withholds) {
            edited.setWithholding(Withholdings.begun(stored));
        }
        var put =
                ChangeConfigRequest.newBuilder()
                        .setUsers(edited)
                        .setDiscardCopies(request.getDiscardCopies() && isComplete);
        ConfigChange.Builder change =
                change(put, deadline).toBuilder().setWithholdsSecrets(withholds);
        if (!text.equals(given)) {
            change.setKeptUser(Users.parse(text).byKey(callerKey).orElseThrow().name());
        }
        Set<String> names = UsersDocument.addedOrRemoved(stored.getText(), text);
        return change.addAllNamedUsers(references.apply(policy -> policy.usersAmong(names)))
                .build();
    }

    /// Adds the caller's key to restored users that nobody could administer, as when the keys of
    /// their administrators were withheld from the archive. It joins the restored user of the same
    /// name, if there is one. No other key stays, because the restore may be meant to remove it.
    String keepingCaller(String stored, String restored, String callerKey) {
        Optional<User> caller = Users.parseOrEmpty(stored).byKey(callerKey);
        Users users = Users.parse(restored);
        if (caller.isEmpty()
                || !localKeys.isEmpty()
                || hasAdministrator(users)
                || users.byKey(callerKey).isPresent()) {
            return restored;
        }
        String name = caller.get().name();
        ObjectNode present = (ObjectNode) UsersDocument.parse(stored).path("users").path(name);
        List<JsonNode> key =
                present.path("keys")
                        .valueStream()
                        .filter(each -> each.path("id").asText().equals(callerKey))
                        .toList();
        ObjectNode file = UsersDocument.parse(restored);
        ObjectNode all = file.withObjectProperty("users");
        all.putIfAbsent(name, present.without("keys"));
        all.withObjectProperty(name).withArrayProperty("keys").addAll(key);
        return file.toString();
    }

    void check(String before, String after) {
        int bytes = after.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > USERS_BYTES_MAX) {
            throw new InvalidArgumentException(
                    "the users have %d bytes without white space; a cluster holds at most %d"
                            .formatted(bytes, USERS_BYTES_MAX));
        }
        Users users = Users.parse(after);
        // Check only the token files of new issuers. A check blocks while the file system hangs,
        // and an existing file must not keep an operator from removing a user.
        List<Issuer> known = issuers(before);
        users.roles().issuers().stream()
                .filter(issuer -> !known.contains(issuer))
                .forEach(issuer -> issuer.tokenFile().ifPresent(this::requireApart));
        for (String id : localKeys) {
            if (users.byKey(id).isPresent()) {
                throw new InvalidArgumentException(
                        "the access key "
                                + id
                                + " is also in the router's dynamodb-credentials, where no policy binds it");
            }
        }
        if (localKeys.isEmpty()
                && !hasAdministrator(users)
                && hasAdministrator(Users.parse(before))) {
            throw new InvalidArgumentException(
                    "nobody could change the users afterwards; first add another with --allow admin");
        }
    }

    private static List<Issuer> issuers(String users) {
        try {
            return List.copyOf(Users.parse(users).roles().issuers());
        } catch (InvalidArgumentException unreadable) {
            return List.of();
        }
    }

    private void requireApart(Path file) {
        try {
            var _ =
                    TimedFiles.call(
                            file,
                            () -> {
                                privateFiles.requireApart(file);
                                return true;
                            });
        } catch (IOException e) {
            throw new InvalidArgumentException("cannot check the tokenFile: " + e.getMessage());
        }
    }

    /// A Deny such as "outside my region" applies once the renamed routers restart, and then also
    /// denies the change that would undo it.
    ///
    /// @throws InvalidArgumentException if the last administrator would be locked out
    public static void requireAdministratorKept(Users users, Account present, Account next) {
        if (users.hasAdministrator(present) && !users.hasAdministrator(next)) {
            throw new InvalidArgumentException(
                    "in region %s and account %s, nobody could change the users; first name both the old and the new ones in an administrator's conditions"
                            .formatted(next.region(), next.id()));
        }
    }

    /// Restored users may be meant for a region and account that this router does not have yet.
    private boolean hasAdministrator(Users users) {
        return users.hasAdministrator(
                account,
                ConditionKey.REQUESTED_REGION,
                ConditionKey.PRINCIPAL_ACCOUNT,
                ConditionKey.RESOURCE_ACCOUNT,
                ConditionKey.PRINCIPAL_ARN);
    }

    /// Adds the user `admin`, unless the cluster has ever held users.
    public void createFirstAdmin(Deadline deadline) {
        ObjectNode file = UsersDocument.parse("");
        ObjectNode admin = file.withObject("/users/admin");
        admin.putArray("keys").add(AccessKey.generate().toJson());
        admin.putObject("policies").set("admin", StrictJson.parse(User.ADMIN_POLICY));
        try {
            var _ =
                    putUsers(
                            PutUsersRequest.newBuilder().setDocument(file.toString()).build(),
                            "",
                            deadline,
                            _ -> {},
                            (_, _) -> {},
                            _ -> List.of());
        } catch (RequestFailedException e) {
            if (e.code() != ErrorCode.CONDITION_FAILED) {
                throw e;
            }
        }
    }

    /// Stores this router's region and account as the cluster's, unless the cluster has them.
    public void storeAccount(Deadline deadline) {
        ConfigDocument held = read(ClusterConfig::getSettings, deadline);
        var request =
                ChangeSettingsRequest.newBuilder()
                        .putSet(ClusterSetting.DYNAMODB_REGION.key(), account.region())
                        .putSet(ClusterSetting.DYNAMODB_ACCOUNT.key(), account.id());
        held.getValuesMap().keySet().forEach(request::removeSet);
        if (request.getSetCount() > 0) {
            var _ = changeSettings(request.build(), deadline, _ -> {});
        }
    }

    public ListSettingsResponse settings(Deadline deadline) {
        return DataPlane.await(
                controlPlane.call(
                        ConfigStoreGrpc.getDescribeSettingsMethod(),
                        ListSettingsRequest.getDefaultInstance(),
                        false,
                        deadline));
    }

    /// @param audit receives the change once it is known to be valid, because an invalid location
    ///   may hold a secret
    public ConfigChange changeSettings(
            ChangeSettingsRequest request, Deadline deadline, Consumer<Map<String, ?>> audit) {
        request.getSetMap().forEach((key, value) -> ClusterSetting.named(key).check(value));
        for (String key : request.getResetList()) {
            if (request.containsSet(ClusterSetting.named(key).key())) {
                throw new InvalidArgumentException("setting " + key + " is both set and reset");
            }
        }
        settingsCheck.accept(request);
        audit.accept(
                Map.of("set", request.getSetMap(), "reset", List.copyOf(request.getResetList())));
        while (true) {
            ConfigDocument.Builder next =
                    read(ClusterConfig::getSettings, deadline).toBuilder()
                            .putAllValues(request.getSetMap());
            request.getResetList().forEach(next::removeValues);
            try {
                return change(ChangeConfigRequest.newBuilder().setSettings(next), deadline);
            } catch (RequestFailedException e) {
                if (e.code() != ErrorCode.CONDITION_FAILED || deadline.isExpired()) {
                    throw e;
                }
            }
        }
    }

    private ConfigDocument read(Function<ClusterConfig, ConfigDocument> part, Deadline deadline) {
        long own = part.apply(copy.get()).getVersion();
        ConfigDocument stored =
                part.apply(
                        DataPlane.await(
                                        controlPlane.call(
                                                ConfigStoreGrpc.getFetchConfigMethod(),
                                                FetchConfigRequest.newBuilder()
                                                        .setUsersVersion(0)
                                                        .build(),
                                                false,
                                                deadline))
                                .getConfig());
        if (stored.getVersion() < own) {
            throw new RequestFailedException(
                    ErrorCode.UNAVAILABLE,
                    "this router's copy of the configuration is newer than the control plane's; see `kvasir cluster health`");
        }
        return stored;
    }

    private ConfigChange change(ChangeConfigRequest.Builder request, Deadline deadline) {
        return DataPlane.await(
                controlPlane.call(
                        ConfigStoreGrpc.getChangeConfigMethod(), request.build(), true, deadline));
    }
}
