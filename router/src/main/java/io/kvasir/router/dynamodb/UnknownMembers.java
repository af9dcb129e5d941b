package io.kvasir.router.dynamodb;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A report of top-level request members that no shape declares. They have no effect, although a
/// newer SDK may expect one, so each is counted and its name is logged once.
public final class UnknownMembers {
    static final int NAMES_MAX = 256;

    private static final int NAME_CHARS_MAX = 64;
    private static final Logger LOG = LoggerFactory.getLogger(UnknownMembers.class);

    private final Consumer<String> counter;
    private final Consumer<String> log;
    private final Set<String> logged = new HashSet<>();

    /// @param counter receives the operation of each unknown member
    public UnknownMembers(Consumer<String> counter) {
        this(counter, name -> LOG.warn("The unknown request member {} has no effect", name));
    }

    UnknownMembers(Consumer<String> counter, Consumer<String> log) {
        this.counter = counter;
        this.log = log;
    }

    void record(String operation, List<String> members) {
        for (String member : members) {
            counter.accept(operation);
            String start = member.substring(0, Math.min(member.length(), NAME_CHARS_MAX));
            String name = operation + "." + start.replaceAll("[^!-~]", "?");
            if (isFirst(name)) {
                log.accept(name);
            }
        }
    }

    private synchronized boolean isFirst(String name) {
        return logged.size() < NAMES_MAX && logged.add(name);
    }
}
