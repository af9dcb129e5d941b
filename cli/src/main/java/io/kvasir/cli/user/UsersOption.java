package io.kvasir.cli.user;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvasir.access.user.Users;
import io.kvasir.access.user.UsersDocument;
import io.kvasir.cli.option.Connection;
import io.kvasir.cli.terminal.Rollout;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.ConditionFailedException;
import io.kvasir.client.KvasirClient;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.v1.GetUsersResponse;
import io.kvasir.proto.v1.PutUsersRequest;
import java.io.IOException;
import java.nio.file.Path;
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

    @Mixin private Connection connection;

    static InvalidArgumentException unknown(String user) {
        return new InvalidArgumentException("there is no user '" + user + "'");
    }

    /// A cluster's users have placeholders for their secrets.
    Users read() {
        if (file != null) {
            return new UsersFileEditor(file).read();
        }
        try (KvasirClient client = connection.open()) {
            return Users.parse(client.admin().users().getDocument());
        }
    }

    Users editUser(Screen screen, String name, Consumer<ObjectNode> change) throws IOException {
        return edit(
                screen,
                users -> {
                    if (!(users.get(name) instanceof ObjectNode user)) {
                        throw unknown(name);
                    }
                    change.accept(user);
                });
    }

    /// Returns the result.
    ///
    /// @param changeOfUsers may be called again after a concurrent change
    Users edit(Screen screen, Consumer<ObjectNode> changeOfUsers) throws IOException {
        Consumer<ObjectNode> change =
                root -> changeOfUsers.accept(root.withObjectProperty("users"));
        if (file == null) {
            return editCluster(screen, connection, false, change);
        }
        new UsersFileEditor(file).edit(change);
        return read();
    }

    /// @param replaces whether the change does not depend on the present users
    static Users editCluster(
            Screen screen, Connection connection, boolean replaces, Consumer<ObjectNode> change) {
        try (KvasirClient client = connection.open()) {
            for (int attempt = 1; ; attempt++) {
                GetUsersResponse read = client.admin().users();
                ObjectNode root = UsersDocument.parse(read.getDocument());
                change.accept(root);
                Users result = Users.parse(root.toString());
                var request =
                        PutUsersRequest.newBuilder()
                                .setVersion(read.getVersion())
                                .setDocument(root.toString())
                                .setDiscardCopies(replaces);
                try {
                    Rollout.print(
                            screen, client.admin().putUsers(request.build()).getServersList());
                    return result;
                } catch (ConditionFailedException conflict) {
                    if (attempt == ATTEMPTS_MAX) {
                        throw conflict;
                    }
                }
            }
        }
    }
}
