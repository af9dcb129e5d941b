package io.kvasir.replication.ratis.storage;

import static io.kvasir.files.DurableFiles.syncDirectory;

import io.kvasir.files.DurableFiles;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.replication.Fork;
import io.kvasir.replication.GroupId;
import io.kvasir.replication.LogCorruptedException;
import io.kvasir.replication.Member;
import io.kvasir.replication.ratis.convert.RatisNames;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.segmented.Tombstone;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The directory of a replication server. `log/<uuid>` belongs to Ratis, `group/<number>` is
/// Kvasir's record of a group, `journal` belongs to the log writer, and `none` stays empty.
///
/// The record holds what Ratis does not store. The initial members apply until the log has a
/// configuration. The base index says how much of the state came from outside the log, which
/// distinguishes a log that legitimately ends before the state from a corrupt one. The phase
/// distinguishes a lost log from one that was never created. Next to the record are a commit
/// marker, which says how much of the log is known to be on disk, and the [Tombstone] of a removed
/// replica.
public final class GroupFiles {
    private static final Logger LOG = LoggerFactory.getLogger(GroupFiles.class);
    private static final String HEADER = "kvasir-group 1";
    private static final Pattern NUMBER = Pattern.compile("-?\\d+");
    private static final Pattern TERM = Pattern.compile("(?m)^term=-?\\d+$");
    private static final Pattern VOTE = Pattern.compile("(?m)^votedFor=");
    private static final Pattern TOMBSTONE =
            Pattern.compile("term (\\d{1,18})\nlast-entry (\\d{1,18}) (-1|\\d{1,18})\n");
    private static final int MARK_BYTES = 16;

    /// @param formedWith the initial members; empty for a replica that joined later, or has
    ///   installed a snapshot
    /// @param base everything up to this index came from a snapshot or a seed
    public record Entry(List<Member> formedWith, long base, Phase phase) {
        public Entry with(long newBase, Phase newPhase) {
            return new Entry(formedWith, newBase, newPhase);
        }
    }

    /// The life cycle phase of a log. `word` is its stored form.
    public enum Phase {
        /// The log may not exist yet. The phase ends just after the replica begins to respond.
        FORMING("forming"),
        /// The log exists and has everything that it acknowledged.
        WHOLE("whole"),
        /// A snapshot is being installed: the state may be the old or the new one.
        INSTALLING("installing"),
        /// The log exists, but may lack entries that it acknowledged.
        DOUBTED("doubted"),
        /// The log is being deleted.
        REMOVED("removed");

        private final String word;

        Phase(String word) {
            this.word = word;
        }

        private static Optional<Phase> of(String word) {
            return Stream.of(values()).filter(phase -> phase.word.equals(word)).findFirst();
        }
    }

    private final Path logs;
    private final Path entries;
    private final Path none;
    private final Path journal;

    public GroupFiles(Path root) {
        logs = root.resolve("log");
        entries = root.resolve("group");
        none = root.resolve("none");
        journal = root.resolve("journal");
        try {
            Files.createDirectories(logs);
            Files.createDirectories(entries);
            Files.createDirectories(none);
            Files.createDirectories(journal);
            // A server that was killed may have left directory entries that are not synced. Sync
            // them now, because this process relies on what it finds here.
            for (Path directory : List.of(entries, logs, root, root.resolveSibling("."))) {
                syncDirectory(directory);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create the directories of " + root, e);
        }
    }

    public Path logs() {
        return logs;
    }

    public Path none() {
        return none;
    }

    public Path journal() {
        return journal;
    }

    public Path log(GroupId group) {
        return logs.resolve(RatisNames.group(group).getUuid().toString());
    }

    /// The sorted ids of all groups whose log exists, or is missing although it was never removed.
    public List<GroupId> stored() {
        try (Stream<Path> directories = Files.list(logs);
                Stream<Path> records = Files.list(entries)) {
            Stream<GroupId> present =
                    directories
                            .filter(Files::isDirectory)
                            .flatMap(directory ->
                                    RatisNames.group(directory.getFileName().toString()).stream());
            Stream<GroupId> recorded =
                    records.map(record -> record.getFileName().toString())
                            .filter(name -> NUMBER.matcher(name).matches())
                            .map(name -> new GroupId(Long.parseLong(name)))
                            .filter(this::isStored);
            return Stream.concat(present, recorded).distinct().sorted().toList();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot list " + logs + " and " + entries, e);
        }
    }

    /// Whether the group's log exists, or is missing although it was never removed.
    public boolean isStored(GroupId group) {
        return hasLog(group)
                || read(group)
                        .map(Entry::phase)
                        .filter(phase -> phase != Phase.FORMING && phase != Phase.REMOVED)
                        .isPresent();
    }

    public boolean hasLog(GroupId group) {
        return Files.exists(log(group));
    }

    /// Whether Ratis's file with the group's term and vote is readable. The file is replaced
    /// atomically, and exists as soon as the log does.
    public boolean hasVote(GroupId group) {
        return text(vote(group))
                .filter(text -> TERM.matcher(text).find() && VOTE.matcher(text).find())
                .isPresent();
    }

    /// Removes what Ratis leaves if the disk fills while it formats a log, so that it starts over.
    ///
    /// @return false, without any change, if the log may have had an entry or a vote
    public boolean resetIfUnformatted(GroupId group) {
        Path vote = vote(group);
        if (!Files.exists(vote.resolveSibling(""))) {
            return true;
        }
        try (Stream<Path> files = Files.list(vote.resolveSibling(""))) {
            if (!files.allMatch(Set.of(vote, vote.resolveSibling("raft-meta.tmp"))::contains)
                    || (Files.exists(vote) && Files.size(vote) > 0)) {
                return false;
            }
            Files.deleteIfExists(vote);
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + vote, e);
        }
    }

    private Path vote(GroupId group) {
        return log(group).resolve("current").resolve("raft-meta");
    }

    /// A corrupt record reads as `DOUBTED` instead of failing, so other groups on the disk are
    /// unaffected.
    public Optional<Entry> read(GroupId group) {
        return text(entry(group))
                .map(text -> {
                    try {
                        return parse(text.lines().toList());
                    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
                        LOG.warn("{} is damaged", entry(group), e);
                        return new Entry(List.of(), 0, Phase.DOUBTED);
                    }
                });
    }

    /// Empty if the file does not exist. Invalid or unreadable content yields text that no parser
    /// accepts.
    private static Optional<String> text(Path file) {
        try {
            return Optional.of(new String(Files.readAllBytes(file), StandardCharsets.UTF_8));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (FileSystemException e) {
            throw new UncheckedIOException("cannot open " + file, e);
        } catch (IOException e) {
            LOG.warn("cannot read {}", file, e);
            return Optional.of("");
        }
    }

    private static Entry parse(List<String> lines) {
        if (lines.isEmpty() || !lines.getFirst().equals(HEADER)) {
            throw new IllegalArgumentException("it does not begin with '" + HEADER + "'");
        }
        List<Member> members = new ArrayList<>();
        long base = 0;
        Phase phase = Phase.WHOLE;
        for (String line : lines.subList(1, lines.size())) {
            String[] words = line.split(" ", 3);
            switch (words[0]) {
                case "member" -> members.add(new Member(ReplicaId.parse(words[1]), words[2]));
                case "base" -> base = Long.parseLong(words[1]);
                default ->
                        phase =
                                Phase.of(line)
                                        .orElseThrow(() ->
                                                new IllegalArgumentException(
                                                        "it has a line '" + line + "'"));
            }
        }
        return new Entry(List.copyOf(members), base, phase);
    }

    /// Durably updates the record, starting from an empty one if there is none.
    public synchronized void update(GroupId group, UnaryOperator<Entry> change) {
        Entry before = read(group).orElse(new Entry(List.of(), 0, Phase.WHOLE));
        Entry after = change.apply(before);
        if (!after.equals(before)) {
            write(group, after);
        }
    }

    /// Durably marks all logs as `DOUBTED`, so that none can be opened.
    public void doubtAll() {
        for (GroupId group : stored()) {
            update(
                    group,
                    entry ->
                            entry.phase() == Phase.REMOVED
                                    ? entry
                                    : entry.with(entry.base(), Phase.DOUBTED));
        }
    }

    /// Durably replaces the record.
    public synchronized void write(GroupId group, Entry entry) {
        StringBuilder text = new StringBuilder(HEADER).append('\n');
        for (Member member : entry.formedWith()) {
            text.append("member ")
                    .append(member.replica())
                    .append(' ')
                    .append(member.raftAddress())
                    .append('\n');
        }
        text.append("base ").append(entry.base()).append('\n');
        text.append(entry.phase().word).append('\n');
        Path file = entry(group);
        try {
            DurableFiles.replace(file, StandardCharsets.UTF_8.encode(text.toString()));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file, e);
        }
    }

    /// Records that the log is committed, and therefore on this disk, up to an index. The marker is
    /// not synced, because an older value is only less strict.
    public void mark(GroupId group, long committedIndex) throws IOException {
        ByteBuffer bytes =
                ByteBuffer.allocate(MARK_BYTES)
                        .putLong(committedIndex)
                        .putLong(~committedIndex)
                        .flip();
        try (FileChannel channel =
                FileChannel.open(
                        mark(group), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            while (bytes.hasRemaining()) {
                channel.write(bytes, bytes.position());
            }
        }
    }

    /// Returns 0 if there is no valid marker.
    ///
    /// @throws LogCorruptedException if the marker cannot be read
    public long marked(GroupId group) {
        byte[] bytes;
        try {
            bytes = Files.readAllBytes(mark(group));
        } catch (NoSuchFileException e) {
            return 0;
        } catch (FileSystemException e) {
            throw new UncheckedIOException("cannot open " + mark(group), e);
        } catch (IOException e) {
            throw new LogCorruptedException(group, "its mark cannot be read: " + e);
        }
        if (bytes.length != MARK_BYTES) {
            return 0;
        }
        ByteBuffer mark = ByteBuffer.wrap(bytes);
        long index = mark.getLong();
        return mark.getLong() == ~index ? index : 0;
    }

    private Path mark(GroupId group) {
        return entries.resolve(group.value() + ".mark");
    }

    /// The deletion becomes durable with the next change of the group's record.
    public void deleteMark(GroupId group) {
        try {
            Files.deleteIfExists(mark(group));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + mark(group), e);
        }
    }

    public void deleteEntry(GroupId group) {
        deleteMark(group);
        try {
            Files.deleteIfExists(forkFile(group));
            Files.deleteIfExists(entry(group));
            syncDirectory(entries);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + entry(group), e);
        }
    }

    /// Records for ever that a replica of the group was here, and merges `added` into its
    /// tombstone. Durable when it returns. Builds below level 6 check only that the file exists.
    public void addTombstone(GroupId group, Tombstone added) {
        Tombstone merged = tombstone(group).merge(added);
        String text =
                "term "
                        + merged.term()
                        + "\nlast-entry "
                        + merged.lastEntry().getTerm()
                        + " "
                        + merged.lastEntry().getIndex()
                        + "\n";
        Path file = removal(group);
        try {
            DurableFiles.replace(file, StandardCharsets.UTF_8.encode(text));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file, e);
        }
    }

    /// [Tombstone#NONE] if the file is missing, corrupt, or empty as older builds leave it.
    public Tombstone tombstone(GroupId group) {
        return text(removal(group))
                .map(TOMBSTONE::matcher)
                .filter(Matcher::matches)
                .map(fields ->
                        new Tombstone(
                                Long.parseLong(fields.group(1)),
                                TermIndex.valueOf(
                                        Long.parseLong(fields.group(2)),
                                        Long.parseLong(fields.group(3)))))
                .orElse(Tombstone.NONE);
    }

    public boolean wasRemoved(GroupId group) {
        return Files.exists(removal(group));
    }

    private Path removal(GroupId group) {
        return entries.resolve(group.value() + ".removed");
    }

    /// Durably records that the group's leader continues another history than this log. The record
    /// stays until the replica is removed.
    public void markFork(GroupId group, Fork state) {
        try {
            DurableFiles.replace(forkFile(group), StandardCharsets.UTF_8.encode(state.name()));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + forkFile(group), e);
        }
    }

    public Fork fork(GroupId group) {
        return text(forkFile(group))
                .map(text -> text.equals(Fork.SAVED.name()) ? Fork.SAVED : Fork.UNSAVED)
                .orElse(Fork.NONE);
    }

    private Path forkFile(GroupId group) {
        return entries.resolve(group.value() + ".forked");
    }

    public void deleteLog(GroupId group) {
        Path directory = log(group);
        try {
            if (Files.exists(directory)) {
                Files.walkFileTree(directory, new Deletion());
                syncDirectory(logs);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + directory, e);
        }
    }

    private Path entry(GroupId group) {
        return entries.resolve(Long.toString(group.value()));
    }

    private static final class Deletion extends SimpleFileVisitor<Path> {
        @Override
        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
                throws IOException {
            Files.delete(file);
            return FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult postVisitDirectory(Path directory, @Nullable IOException error)
                throws IOException {
            if (error != null) {
                throw error;
            }
            Files.delete(directory);
            return FileVisitResult.CONTINUE;
        }
    }
}
