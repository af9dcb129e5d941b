package io.kvasir.machine;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The record of when a running machine last reached the control plane's leader. By it, a take-over
/// tells a survivor that has seen the outage begin from one that was off, and has missed changes.
/// The file exists only during an outage, and each start deletes it.
public final class LeaderContact {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderContact.class);
    private static final String NAME = "leader-last-reached";

    private final MachineDirectory directory;
    private Optional<Instant> last = Optional.empty();

    LeaderContact(MachineDirectory directory) throws IOException {
        this.directory = directory;
        directory.delete(NAME);
    }

    /// Records the outcome of a call to the leader.
    void update(boolean wasReached, Instant now) {
        try {
            if (wasReached) {
                last = Optional.of(now);
                directory.delete(NAME);
            } else if (last.isPresent()) {
                directory.write(NAME, last.get().toString());
            }
        } catch (IOException | UncheckedIOException e) {
            LOG.debug("Cannot record the last contact with the leader: {}", e.toString());
        }
    }

    /// Empty unless the machine has lost its leader since it started.
    public static Optional<Instant> last(MachineDirectory directory) {
        try {
            return Optional.of(Instant.parse(directory.text(NAME)));
        } catch (UncheckedIOException | DateTimeParseException none) {
            return Optional.empty();
        }
    }
}
