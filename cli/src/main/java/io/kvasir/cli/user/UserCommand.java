package io.kvasir.cli.user;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvasir.access.policy.Identity;
import io.kvasir.access.policy.Policy;
import io.kvasir.access.role.Role;
import io.kvasir.access.user.AccessKey;
import io.kvasir.access.user.Namesakes;
import io.kvasir.access.user.User;
import io.kvasir.access.user.Users;
import io.kvasir.access.user.UsersDocument;
import io.kvasir.access.user.UsersFile;
import io.kvasir.cli.option.Connection;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.cli.terminal.TextTable;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.model.Plural;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.v1.PutUsersRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `user` command, which manages users, their access keys and their policies.
@Command(
        name = "user",
        description = "Manage users: add, update, rotate, remove, list, can, import, export.",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        subcommands = CanCommand.class)
public final class UserCommand {
    private static final String INHERIT =
            "Let a new user have the access that existing roles and resource policies give to its name.";

    private final Screen screen;

    public UserCommand(Screen screen) {
        this.screen = screen;
    }

    @Command(
            name = "add",
            description = {
                "Add a user and print its access key. Creates the file if necessary.",
                "The user `anonymous` has no key and stands for callers without credentials."
            },
            mixinStandardHelpOptions = true)
    int add(
            @Mixin UsersOption source,
            @Mixin PermissionOptions permissions,
            @Option(names = "--inherit", description = INHERIT) boolean inherits,
            @Parameters(paramLabel = "NAME") String name)
            throws Exception {
        ObjectNode user = JsonNodeFactory.instance.objectNode();
        if (!name.equals(Identity.ANONYMOUS)) {
            user.putArray("keys").add(AccessKey.generate().toJson());
        }
        user.setAll(permissions.members(user.path("policies")));
        Consumer<ObjectNode> add =
                root -> {
                    if (root.withObjectProperty("users").replace(name, user) != null) {
                        throw new InvalidArgumentException(
                                "user '"
                                        + name
                                        + "' exists already; change it with `kvasir user update`");
                    }
                };
        Users result = printing(user.path("keys"), () -> source.edit(screen, inherits, add));
        if (!user.has("policies")) {
            screen.warn(name + " has no policy; attach one with `kvasir user update`");
        }
        result.named(name).ifPresent(this::warnOfPolicies);
        return 0;
    }

    @Command(
            name = "update",
            description =
                    "Replace the policies or the tags of a user. Its keys and its Deny statements stay.",
            mixinStandardHelpOptions = true)
    int update(
            @Mixin UsersOption source,
            @Mixin PermissionOptions permissions,
            @Option(
                            names = "--replace",
                            description =
                                    "Also remove the Deny statements and the tags that the other options lack.")
                    boolean replaces,
            @Parameters(paramLabel = "NAME") String name)
            throws IOException {
        if (permissions.isEmpty()) {
            throw new InvalidArgumentException(
                    "nothing to change; pass --allow, --policy, --console or --tag");
        }
        List<String> warnings = new ArrayList<>();
        Users result =
                source.editUser(
                        screen,
                        name,
                        user -> {
                            warnings.clear();
                            warnings.addAll(permissions.update(name, user, replaces));
                        });
        warnings.forEach(screen::warn);
        result.named(name).ifPresent(this::warnOfPolicies);
        return 0;
    }

    private void warnOfPolicies(User user) {
        warnOfPolicies("user " + user.name(), user.identity().policies(), List.of());
    }

    private void warnOfPolicies(String owner, List<Policy> policies, List<String> subjectKeys) {
        policies.stream()
                .flatMap(policy -> policy.warnings(subjectKeys).stream())
                .forEach(warning -> screen.warn(owner + ": " + warning));
    }

    @Command(
            name = "rotate",
            description =
                    "Add a second access key and print it. Both are valid until --finish. For a leaked key, pass --replace.",
            mixinStandardHelpOptions = true)
    int rotate(
            @Mixin UsersOption source,
            @Parameters(paramLabel = "NAME") String name,
            @Option(names = "--finish", description = "Remove the older key.") boolean finishes,
            @Option(
                            names = "--replace",
                            description =
                                    "Remove all other keys at once, such as lost or leaked ones.")
                    boolean replaces)
            throws Exception {
        if (finishes && replaces) {
            throw new InvalidArgumentException("pass either --finish or --replace");
        }
        if (finishes) {
            source.editUser(
                    screen,
                    name,
                    user -> {
                        if (!(user.get("keys") instanceof ArrayNode keys)
                                || keys.size() < Users.KEYS_MAX) {
                            throw new InvalidArgumentException(
                                    name + " has no second key; run without --finish first");
                        }
                        keys.remove(0);
                    });
            return 0;
        }
        JsonNode key = AccessKey.generate().toJson();
        Consumer<ObjectNode> add =
                user -> {
                    List<JsonNode> keys =
                            replaces ? List.of() : user.path("keys").valueStream().toList();
                    if (keys.size() >= Users.KEYS_MAX) {
                        throw new InvalidArgumentException(
                                name + " has two keys already; remove the older with --finish");
                    }
                    user.putArray("keys").addAll(keys).add(key);
                };
        var _ = printing(List.of(key), () -> source.editUser(screen, name, add));
        return 0;
    }

    @Command(
            name = "remove",
            description =
                    "Remove a user with its access keys and join tokens, and take it from all roles.",
            mixinStandardHelpOptions = true)
    int remove(@Mixin UsersOption source, @Parameters(paramLabel = "NAME") String name)
            throws IOException {
        List<String> roles = new ArrayList<>();
        source.edit(
                screen,
                false,
                root -> {
                    if (root.withObjectProperty("users").remove(name) == null) {
                        throw UsersOption.unknown(name);
                    }
                    roles.clear();
                    roles.addAll(Namesakes.leaveRoles(root, name));
                });
        roles.forEach(role -> screen.err().println("removed " + name + " from role " + role));
        return 0;
    }

    @Command(
            name = "import",
            description =
                    "Add the users, roles and issuers of a users file to the cluster, with their keys.",
            mixinStandardHelpOptions = true)
    int importFile(
            @Mixin Connection connection,
            @Parameters(paramLabel = "FILE") Path file,
            @Option(
                            names = "--replace",
                            description = "Also remove everything that the file lacks.")
                    boolean replaces,
            @Option(names = "--inherit", description = INHERIT) boolean inherits) {
        var _ = new UsersFileEditor(file).read();
        ObjectNode added = UsersDocument.parse(UsersFile.read(file));
        Users result =
                UsersOption.editCluster(
                        screen,
                        connection,
                        PutUsersRequest.newBuilder()
                                .setDiscardCopies(replaces)
                                .setInherit(inherits),
                        root -> {
                            List<String> shared =
                                    UsersDocument.addAll(replaces ? root.removeAll() : root, added);
                            if (!shared.isEmpty()) {
                                throw new InvalidArgumentException(
                                        "the cluster already has "
                                                + String.join(", ", shared)
                                                + "; remove that from the file, or replace all users and roles with --replace");
                            }
                        });
        result.all().forEach(this::warnOfPolicies);
        result.roles()
                .all()
                .forEach(role ->
                        warnOfPolicies("role " + role.name(), role.policies(), role.subjectKeys()));
        screen.out()
                .printf(
                        "the cluster holds %s and %s%n",
                        Plural.of(result.all().size(), "user"),
                        Plural.of(result.roles().all().size(), "role"));
        return 0;
    }

    @Command(
            name = "export",
            description = {
                "Print the cluster's users and roles, with placeholders for their secrets.",
                "Edit the output, and apply it with `kvasir user import --replace`."
            },
            mixinStandardHelpOptions = true)
    int export(@Mixin Connection connection) {
        try (KvasirClient client = connection.open()) {
            screen.out()
                    .println(
                            UsersDocument.parse(client.admin().users().getDocument())
                                    .toPrettyString());
        }
        return 0;
    }

    @Command(
            name = "list",
            description = "List the users, without their secrets. Validates a file.",
            mixinStandardHelpOptions = true)
    int list(
            @Mixin UsersOption source,
            @Option(names = "--json", description = "Print JSON, one user per line.")
                    boolean isJson) {
        TextTable table = new TextTable(List.of("user", "access keys", "policies"));
        Users users = source.read().users();
        for (Role role : users.roles().all()) {
            warnOfPolicies("role " + role.name(), role.policies(), role.subjectKeys());
        }
        for (User user : users.all()) {
            warnOfPolicies(user);
            List<String> policies = user.identity().policies().stream().map(Policy::name).toList();
            table.row(
                    List.of(
                            user.name(),
                            String.join(", ", user.keyIds()),
                            String.join(", ", policies)));
            if (isJson) {
                screen.out()
                        .println(
                                JsonNodeFactory.instance
                                        .objectNode()
                                        .put("user", user.name())
                                        .putPOJO("accessKeyIds", user.keyIds())
                                        .putPOJO("policies", policies)
                                        .putPOJO("tags", user.identity().tags()));
            }
        }
        if (!isJson) {
            screen.out().print(table.rendered(screen.columns()));
        }
        return 0;
    }

    /// Prints new keys also if the outcome is unknown, because they cannot be read later.
    private Users printing(Iterable<JsonNode> keys, Callable<Users> edit) throws Exception {
        try {
            Users result = edit.call();
            keys.forEach(this::print);
            return result;
        } catch (KvasirException e) {
            if (e.isOutcomeUnknown()) {
                keys.forEach(this::print);
            }
            throw e;
        }
    }

    private void print(JsonNode key) {
        screen.out().println("AWS_ACCESS_KEY_ID=" + key.path("id").asText());
        screen.out().println("AWS_SECRET_ACCESS_KEY=" + key.path("secret").asText());
    }
}
