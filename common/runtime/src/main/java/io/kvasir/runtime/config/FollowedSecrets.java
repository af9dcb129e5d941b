package io.kvasir.runtime.config;

import com.google.protobuf.ByteString;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.internal.v1.ChangeConfigRequest;
import io.kvasir.proto.internal.v1.ClusterConfig;
import io.kvasir.proto.internal.v1.ConfigDocument;
import io.kvasir.proto.internal.v1.ConfigStoreGrpc;
import io.kvasir.proto.internal.v1.DescribeSecretsRequest;
import io.kvasir.proto.internal.v1.DocumentState;
import io.kvasir.proto.internal.v1.FetchConfigRequest;
import io.kvasir.proto.v1.ServerProgress;
import io.kvasir.proto.v1.ServerProgress.Delay;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The [ClusterSecrets] of a router that has a [ConfigFollower].
public final class FollowedSecrets implements ClusterSecrets {
    /// How often a change is repeated because other entries have changed meanwhile.
    private static final int ATTEMPTS_MAX = 10;

    private static final Duration ROLLOUT_MAX = Duration.ofSeconds(5);
    private static final Duration ROLLOUT_POLL = Duration.ofMillis(200);

    private final Supplier<ClusterConfig> copy;
    private final ConfigFollower.Leader leader;
    private final List<Watch> watches = new CopyOnWriteArrayList<>();

    private static final class Watch {
        final Consumer<SortedMap<String, ByteString>> watcher;
        long applied = -1;

        Watch(Consumer<SortedMap<String, ByteString>> watcher) {
            this.watcher = watcher;
        }
    }

    public FollowedSecrets(Supplier<ClusterConfig> copy, ConfigFollower.Leader leader) {
        this.copy = copy;
        this.leader = leader;
    }

    @Override
    public SortedMap<String, ByteString> copy() {
        return new TreeMap<>(copy.get().getSecrets().getEntriesMap());
    }

    @Override
    public void watch(Consumer<SortedMap<String, ByteString>> watcher) {
        watches.add(new Watch(watcher));
    }

    /// Calls the watchers that have not applied this version. The follower calls it every second.
    public DocumentState update(ConfigDocument secrets) {
        List<String> problems = new ArrayList<>();
        boolean isApplying = false;
        for (Watch watch : watches) {
            try {
                if (watch.applied != secrets.getVersion()) {
                    watch.watcher.accept(new TreeMap<>(secrets.getEntriesMap()));
                    watch.applied = secrets.getVersion();
                }
            } catch (RuntimeException e) {
                problems.add(String.valueOf(e.getMessage()));
                isApplying |= e instanceof StillApplyingException;
            }
        }
        return DocumentState.newBuilder()
                .setVersion(secrets.getVersion())
                .setProblem(String.join("; ", problems))
                .setApplying(isApplying)
                .build();
    }

    @Override
    public SortedMap<String, ByteString> read(Duration timeout) {
        return new TreeMap<>(fetch(timeout).getEntriesMap());
    }

    private ConfigDocument fetch(Duration timeout) {
        long own = copy.get().getSecrets().getVersion();
        var request =
                FetchConfigRequest.newBuilder()
                        .setSettingsVersion(Long.MAX_VALUE)
                        .setSecretsVersion(0);
        ConfigDocument stored =
                leader.call(ConfigStoreGrpc.getFetchConfigMethod(), request.build(), timeout)
                        .getConfig()
                        .getSecrets();
        if (stored.getVersion() < own) {
            throw new RequestFailedException(
                    ErrorCode.UNAVAILABLE,
                    "this router's copy of the secrets is newer than the control plane's; see `kvasir cluster health`");
        }
        return stored;
    }

    @Override
    public List<ServerProgress> replace(
            String name,
            Optional<ByteString> expected,
            Optional<ByteString> next,
            Duration timeout) {
        return replace(name, expected, next, false, timeout);
    }

    @Override
    public List<ServerProgress> replaceLost(
            String name,
            Optional<ByteString> expected,
            Optional<ByteString> next,
            Duration timeout) {
        return replace(name, expected, next, true, timeout);
    }

    private List<ServerProgress> replace(
            String name,
            Optional<ByteString> expected,
            Optional<ByteString> next,
            boolean discardsCopies,
            Duration timeout) {
        for (int attempt = 1; ; attempt++) {
            ConfigDocument.Builder document = fetch(timeout).toBuilder();
            Optional<ByteString> present = Optional.ofNullable(document.getEntriesMap().get(name));
            if (present.equals(next) && !discardsCopies) {
                return List.of();
            }
            if (!present.equals(expected) && !present.equals(next)) {
                throw new RequestFailedException(
                        ErrorCode.CONDITION_FAILED,
                        "another change came first; repeat the command");
            }
            next.ifPresentOrElse(
                    value -> document.putEntries(name, value), () -> document.removeEntries(name));
            var change =
                    ChangeConfigRequest.newBuilder()
                            .setSecrets(limited(document.build()))
                            .setDiscardCopies(discardsCopies);
            try {
                return awaitRollout(
                        leader.call(
                                        ConfigStoreGrpc.getChangeConfigMethod(),
                                        change.build(),
                                        timeout)
                                .getServersList());
            } catch (RequestFailedException e) {
                if (e.code() != ErrorCode.CONDITION_FAILED || attempt == ATTEMPTS_MAX) {
                    throw e;
                }
            }
        }
    }

    @Override
    public List<ServerProgress> progress(Duration timeout) {
        return leader.call(
                        ConfigStoreGrpc.getDescribeSecretsMethod(),
                        DescribeSecretsRequest.getDefaultInstance(),
                        timeout)
                .getServersList();
    }

    /// The leader waits only briefly, because a call that can be repeated has a short deadline. The
    /// change is committed, so a failure only ends the wait.
    private List<ServerProgress> awaitRollout(List<ServerProgress> first) {
        List<ServerProgress> routers = first;
        long end = System.nanoTime() + ROLLOUT_MAX.toNanos();
        try {
            while (System.nanoTime() - end < 0
                    && routers.stream().anyMatch(each -> Progress.delay(each) == Delay.BEHIND)) {
                Thread.sleep(ROLLOUT_POLL);
                routers = progress(ROLLOUT_MAX);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RequestFailedException e) {
            return routers;
        }
        return routers;
    }

    private static ConfigDocument limited(ConfigDocument document) {
        if (document.getSerializedSize() > BYTES_MAX) {
            throw new InvalidArgumentException(
                    "the cluster's secrets would have %d bytes; it holds at most %d"
                            .formatted(document.getSerializedSize(), BYTES_MAX));
        }
        return document;
    }
}
