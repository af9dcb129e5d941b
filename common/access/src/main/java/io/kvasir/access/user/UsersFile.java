package io.kvasir.access.user;

import io.kvasir.access.policy.Account;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.internal.v1.SelfCheck;
import io.kvasir.runtime.settings.SettingsException;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A users file that is reloaded when its content changes. While it is invalid or missing, the last
/// valid content stays in force.
public final class UsersFile implements AutoCloseable {
    public static final int BYTES_MAX = 8 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(UsersFile.class);
    private static final int RELOAD_SECONDS = 2;

    private final Path file;
    private final Optional<Account> account;
    private final ScheduledExecutorService timer;
    private volatile Users current;

    /// Empty while the file is valid.
    private volatile String problem = "";

    private String content;

    @SuppressWarnings("FutureReturnValueIgnored") // The task handles its own failures.
    private UsersFile(Path file, MeterRegistry metrics, Optional<Account> account) {
        this.file = file;
        this.account = account;
        try {
            content = read(file);
            current = load(content);
        } catch (InvalidArgumentException e) {
            throw new SettingsException("users file " + file + ": " + e.getMessage());
        }
        Gauge.builder("kvasir.users.file.valid", () -> problem.isEmpty() ? 1 : 0)
                .description("1 if the users file was loaded, 0 if an earlier version is in force")
                .register(metrics);
        timer =
                Executors.newSingleThreadScheduledExecutor(
                        Thread.ofPlatform().name("users-file").daemon().factory());
        timer.scheduleWithFixedDelay(
                this::reload, RELOAD_SECONDS, RELOAD_SECONDS, TimeUnit.SECONDS);
    }

    /// @throws SettingsException if the file is unreadable or invalid
    public static UsersFile watch(Path file, MeterRegistry metrics) {
        return new UsersFile(file, metrics, Optional.empty());
    }

    /// Also logs a warning for resources outside the account.
    public static UsersFile watch(Path file, MeterRegistry metrics, Account account) {
        return new UsersFile(file, metrics, Optional.of(account));
    }

    /// Reads a users file or policy file.
    ///
    /// @throws InvalidArgumentException if it is unreadable or too large
    public static String read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(BYTES_MAX + 1);
            if (bytes.length > BYTES_MAX) {
                throw new InvalidArgumentException("exceeds the limit of " + BYTES_MAX + " bytes");
            }
            return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (NoSuchFileException e) {
            throw new InvalidArgumentException("no such file");
        } catch (IOException e) {
            throw new InvalidArgumentException("cannot be read: " + e.getClass().getSimpleName());
        }
    }

    /// Returns the same instance until the file changes.
    public Users current() {
        return current;
    }

    /// Adds the users in force to a server's self-check.
    public void check(SelfCheck.Builder check) {
        check.setUsers(current.digest());
        if (!problem.isEmpty()) {
            check.addRejectedFiles("users");
        }
    }

    /// Reads the file now, instead of at the next interval.
    public synchronized void reload() {
        try {
            String latest = read(file);
            if (!latest.equals(content)) {
                current = load(latest).succeeding(current);
                content = latest;
            }
            problem = "";
        } catch (RuntimeException e) {
            String found =
                    e instanceof InvalidArgumentException
                            ? String.valueOf(e.getMessage())
                            : e.getClass().getName();
            if (!found.equals(problem)) {
                LOG.warn("users file {}: {}; the previous users stay in force", file, found);
            }
            problem = found;
        }
    }

    private Users load(String json) {
        if (UsersDocument.hasPlaceholders(json)) {
            throw new InvalidArgumentException(
                    "it has the placeholders of `kvasir user export`, which anybody could guess, instead of secrets");
        }
        Users users = Users.parse(json);
        LOG.info("loaded {} users from {}", users.all().size(), file);
        account.map(users::warnings)
                .orElse(List.of())
                .forEach(warning -> LOG.warn("users file {}: {}", file, warning));
        return users;
    }

    @Override
    public void close() {
        timer.shutdown();
    }
}
