package io.kvasir.chaos.workload;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvasir.access.user.AccessKey;
import io.kvasir.access.user.UsersDocument;
import io.kvasir.chaos.workload.DynamoDbCaller.Response;
import io.kvasir.client.ClusterAdmin;
import io.kvasir.client.KvasirException;
import io.kvasir.client.transport.Credentials;
import io.kvasir.proto.v1.ConfigChange;
import io.kvasir.proto.v1.GetUsersResponse;
import io.kvasir.proto.v1.PutUsersRequest;
import io.kvasir.runtime.lifecycle.Polling;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;

/// A client that keeps replacing the key of a user whom the cluster holds, and tries recent keys on
/// every router. [KeyHistory] has the rules.
final class KeyRotationClient implements ClientStep {
    private static final String CHECKER = "cluster-users";
    private static final int KEYS_TRIED = 3;
    private static final int STEPS_PER_KEY = 8;
    private static final Duration PAUSE = Duration.ofMillis(500);

    private final ClusterAdmin admin;
    private final List<String> addresses;
    private final List<DynamoDbCaller> routers;
    private final Recorder recorder;
    private final KeyHistory history = new KeyHistory();
    private final String secret = AccessKey.generate().secret();
    private int newest = -1;
    private long acknowledgedVersion;
    private int steps;

    /// @param addresses the routers' gRPC addresses
    /// @param routers one caller for each of them
    KeyRotationClient(
            ClusterAdmin admin,
            List<String> addresses,
            List<DynamoDbCaller> routers,
            Recorder recorder) {
        this.admin = admin;
        this.addresses = addresses;
        this.routers = routers;
        this.recorder = recorder;
        recorder.compared(CHECKER, 0, List.of());
    }

    /// Adds the users of a file, and waits until all routers have them. Called before the first
    /// fault.
    void open(String added) {
        putEverywhere(file -> UsersDocument.addAll(file, UsersDocument.parse(added)));
    }

    /// Adds a user who may read items and see the console, and removes it again. Waits until all
    /// routers have each change. Called before the first fault.
    Credentials removedKey() {
        AccessKey key = AccessKey.generate();
        putEverywhere(file -> {
            ObjectNode user = file.withObject("/users/removed");
            user.putArray("keys").add(key.toJson());
            ObjectNode statement = user.withObject("/policies/read/Statement");
            statement.put("Effect", "Allow").put("Resource", "*");
            statement
                    .putArray("Action")
                    .add("dynamodb:GetItem")
                    .add("dynamodb:DescribeTable")
                    .add("kvasir:ViewConsole");
        });
        putEverywhere(file -> file.withObject("/users").remove("removed"));
        return new Credentials(key.id(), key.secret());
    }

    private void putEverywhere(Consumer<ObjectNode> edit) {
        BooleanSupplier isEverywhere = () -> put(admin.users(), edit).size() == routers.size();
        if (!Polling.until(isEverywhere, PAUSE, Duration.ofMinutes(1))) {
            throw new IllegalStateException("the users did not reach all of " + addresses);
        }
    }

    /// Returns the routers that have confirmed the change.
    private List<Integer> put(GetUsersResponse read, Consumer<ObjectNode> edit) {
        ObjectNode file = UsersDocument.parse(read.getDocument());
        edit.accept(file);
        ConfigChange change =
                admin.putUsers(
                        PutUsersRequest.newBuilder()
                                .setVersion(read.getVersion())
                                .setDocument(file.toString())
                                .build());
        acknowledgedVersion = change.getVersion();
        return change.getServersList().stream()
                .filter(server -> server.getProblem().isEmpty())
                .map(server -> addresses.indexOf(server.getAddress()))
                .filter(router -> router >= 0)
                .toList();
    }

    @Override
    public void run() throws InterruptedException {
        if (steps++ % STEPS_PER_KEY == 0) {
            try {
                replaceKey();
            } catch (KvasirException e) {
                recorder.failed(CHECKER, e.code(), e.reason());
            }
        }
        for (int router = 0; router < routers.size(); router++) {
            for (int key = newest; key >= 0 && key > newest - KEYS_TRIED; key--) {
                check(router, key);
            }
        }
        Thread.sleep(PAUSE);
    }

    private void replaceKey() {
        GetUsersResponse read = admin.users();
        if (read.getVersion() < acknowledgedVersion || read.getDocument().contains(secret)) {
            recorder.compared(
                    CHECKER,
                    1,
                    List.of(
                            "version "
                                    + read.getVersion()
                                    + " shows a secret, or is older than the acknowledged "
                                    + acknowledgedVersion));
        }
        newest = history.propose();
        AccessKey key = new AccessKey(keyId(newest), secret);
        put(read, file -> file.withObject("/users/rotating").putArray("keys").add(key.toJson()))
                .forEach(history::confirm);
    }

    private static String keyId(int number) {
        return "rotating-" + number;
    }

    /// The user has no policy, so a router that accepts its key denies the action.
    private void check(int router, int key) {
        Optional<Boolean> expected = history.mustAccept(router, key);
        if (expected.isEmpty()) {
            return;
        }
        DynamoDbCaller caller = routers.get(router);
        caller.signAs(AwsCredentialsIdentity.create(keyId(key), secret));
        String outcome =
                caller.call("ListTables", "{}") instanceof Response.Failed failed
                        ? failed.type()
                        : "success";
        String right = expected.get() ? "AccessDeniedException" : "UnrecognizedClientException";
        if (outcome.matches("success|AccessDeniedException|UnrecognizedClientException")) {
            recorder.compared(
                    CHECKER,
                    1,
                    outcome.equals(right)
                            ? List.of()
                            : List.of(
                                    "%s returned %s for key %d of %d, instead of %s"
                                            .formatted(
                                                    addresses.get(router),
                                                    outcome,
                                                    key,
                                                    newest,
                                                    right)));
        }
    }
}
