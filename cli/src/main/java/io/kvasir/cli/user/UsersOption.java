package io.kvasir.cli.user;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvasir.access.policy.Account;
import io.kvasir.access.user.Namesakes;
import io.kvasir.access.user.Users;
import io.kvasir.access.user.UsersDocument;
import io.kvasir.cli.option.Connection;
import io.kvasir.cli.terminal.Rollout;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.ConditionFailedException;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.model.Plural;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.v1.ConfigChange;
import io.kvasir.proto.v1.GetUsersResponse;
import io.kvasir.proto.v1.PutUsersRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options that select the users to read or edit: those of a file, or those of a cluster.
final class UsersOption {
    /// The limit on attempts after concurrent changes. It can be high, because each conflict means
    /// that another command has succeeded.
    private static final int ATTEMPTS_MAX = 50;

    @Option(
            names = "--file",
            paramLabel = "FILE",
            description =
                    "A users file, which servers read through their setting `users` (default: the users that the cluster holds).")
    private @Nullable Path file;

    @Option(
            names = "--region",
            paramLabel = "REGION",
            split = ",",
            description =
                    "With --file or for `can`: the routers' dynamodb-region, then any other regions that policies name. Default: the cluster's; us-east-1 with --file.")
    private @Nullable List<String> regions;

    @Option(
            names = "--account",
            paramLabel = "ID",
            description =
                    "With --file or for `can`: the routers' dynamodb-account. Default: the cluster's; 123456789012 with --file.")
    private @Nullable String accountId;

    @Mixin private Connection connection;

    static InvalidArgumentException unknown(String user) {
        return new InvalidArgumentException("there is no user '" + user + "'");
    }

    /// @param account the routers' region and account
    record Read(Users users, Account account) {}

    /// A cluster's users have placeholders for their secrets.
    Read read() {
        if (file != null) {
            return new Read(new UsersFileEditor(file).read(), accounts(Account.DEFAULT).getFirst());
        }
        try (KvasirClient client = connection.open()) {
            GetUsersResponse read = client.admin().users();
            return new Read(
                    Users.parse(read.getDocument()),
                    accounts(new Account(read.getRegion(), read.getAccount())).getFirst());
        }
    }

    private List<Account> accounts(Account fallback) {
        String id = Objects.requireNonNullElse(accountId, fallback.id());
        return (regions == null || regions.isEmpty() ? List.of(fallback.region()) : regions)
                .stream().map(region -> new Account(region, id)).toList();
    }

    Users editUser(Screen screen, String name, Consumer<ObjectNode> change) throws IOException {
        return edit(
                screen,
                false,
                root -> {
                    if (!(root.path("users").get(name) instanceof ObjectNode user)) {
                        throw unknown(name);
                    }
                    change.accept(user);
                });
    }

    /// Returns the result.
    ///
    /// @param inherits whether a new user may get the access that its name already has
    /// @param change edits the root of a users file; may be called again after a concurrent change
    Users edit(Screen screen, boolean inherits, Consumer<ObjectNode> change) throws IOException {
        if (file == null) {
            return editCluster(
                    screen, connection, PutUsersRequest.newBuilder().setInherit(inherits), change);
        }
        ObjectNode before = JsonNodeFactory.instance.objectNode();
        ObjectNode after = JsonNodeFactory.instance.objectNode();
        new UsersFileEditor(file)
                .edit(
                        accounts(Account.DEFAULT),
                        root -> {
                            before.setAll(root.deepCopy());
                            change.accept(root);
                            after.setAll(root);
                            if (!inherits) {
                                Namesakes.requireNoHeir(before, after, List.of());
                            }
                        });
        RemainingAccess remaining = new RemainingAccess(before, after);
        remaining.references(List.of()).forEach(screen::warn);
        return remaining.after();
    }

    /// @param request has the options; this method sets its version and document
    static Users editCluster(
            Screen screen,
            Connection connection,
            PutUsersRequest.Builder request,
            Consumer<ObjectNode> change) {
        try (KvasirClient client = connection.open()) {
            for (int attempt = 1; ; attempt++) {
                GetUsersResponse read = client.admin().users();
                ObjectNode root = UsersDocument.parse(read.getDocument());
                change.accept(root);
                var remaining = new RemainingAccess(UsersDocument.parse(read.getDocument()), root);
                request.setVersion(read.getVersion()).setDocument(root.toString());
                try {
                    report(screen, client, client.admin().putUsers(request.build()), remaining);
                    return remaining.after();
                } catch (ConditionFailedException conflict) {
                    if (attempt == ATTEMPTS_MAX) {
                        throw conflict;
                    }
                }
            }
        }
    }

    /// Never fails, because the change has been committed.
    private static void report(
            Screen screen, KvasirClient client, ConfigChange change, RemainingAccess remaining) {
        Rollout.print(screen, change.getServersList());
        remaining.references(change.getNamedUsersList()).forEach(screen::warn);
        if (change.getWithholdsSecrets()) {
            screen.warn(
                    "an administrator can redirect backups, so an encrypted archive gets no new secrets until you run `kvasir backup confirm`");
        }
        if (change.getRevokedTokens() > 0) {
            screen.err().println("revoked " + Plural.of(change.getRevokedTokens(), "join token"));
        }
        if (change.getRevokedJoinSecret()) {
            screen.warn(
                    "revoked the join secret with the user who set it, so a wiped machine cannot return; set a new one with `kvasir machine accept-secret`");
        }
        try {
            if (remaining.endsCredentials()) {
                remaining.tokens(client.admin().machines().list()).forEach(screen::warn);
            }
        } catch (KvasirException e) {
            // Separate servers have no tokens, and reject the call with this code.
            if (e.code() != ErrorCode.PRECONDITION_FAILED) {
                screen.warn(
                        "cannot list the join tokens (%s); under `kvasir start`, those without a known creator stay valid: see `kvasir machine tokens`"
                                .formatted(e.reason()));
            }
        }
    }
}
