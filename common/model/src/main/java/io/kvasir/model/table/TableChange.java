package io.kvasir.model.table;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;

/// A partial update of a table's settings. Settings that it leaves empty stay unchanged, so
/// concurrent changes of different settings do not overwrite each other.
///
/// @param timeToLiveAttribute an empty name disables TTL
/// @param tagsPut tags to add or replace
/// @param tagsRemoved keys of tags to remove; unknown keys are ignored
/// @param indexes index changes, with at most one creation or deletion
/// @param stream empty to leave the stream unchanged
/// @param throughput changes of the table and its global indexes, applied in order after all others
@RecordBuilder
public record TableChange(
        Optional<Capacity> capacity,
        Optional<Boolean> deletionProtection,
        Optional<TableClass> tableClass,
        Optional<String> timeToLiveAttribute,
        Optional<Boolean> returnsExpired,
        Optional<Boolean> serverSideEncryption,
        SequencedMap<String, String> tagsPut,
        List<String> tagsRemoved,
        List<IndexChange> indexes,
        Optional<StreamChange> stream,
        List<ThroughputChange> throughput,
        Optional<StreamTagChange> streamTags,
        Optional<ResourcePolicyChange> resourcePolicy) {
    public static final TableChange NONE = builder().build();

    public TableChange {
        tagsPut = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(tagsPut));
        tagsRemoved = List.copyOf(tagsRemoved);
        indexes = List.copyOf(indexes);
        throughput = List.copyOf(throughput);
    }

    /// Creates a change that leaves throughput settings, stream tags and policies unchanged.
    public TableChange(
            Optional<Capacity> capacity,
            Optional<Boolean> deletionProtection,
            Optional<TableClass> tableClass,
            Optional<String> timeToLiveAttribute,
            Optional<Boolean> returnsExpired,
            Optional<Boolean> serverSideEncryption,
            SequencedMap<String, String> tagsPut,
            List<String> tagsRemoved,
            List<IndexChange> indexes,
            Optional<StreamChange> stream) {
        this(
                capacity,
                deletionProtection,
                tableClass,
                timeToLiveAttribute,
                returnsExpired,
                serverSideEncryption,
                tagsPut,
                tagsRemoved,
                indexes,
                stream,
                List.of(),
                Optional.empty(),
                Optional.empty());
    }

    /// Creates a change that leaves indexes and streams unchanged.
    public TableChange(
            Optional<Capacity> capacity,
            Optional<Boolean> deletionProtection,
            Optional<TableClass> tableClass,
            Optional<String> timeToLiveAttribute,
            Optional<Boolean> returnsExpired,
            Optional<Boolean> serverSideEncryption,
            SequencedMap<String, String> tagsPut,
            List<String> tagsRemoved) {
        this(
                capacity,
                deletionProtection,
                tableClass,
                timeToLiveAttribute,
                returnsExpired,
                serverSideEncryption,
                tagsPut,
                tagsRemoved,
                List.of(),
                Optional.empty());
    }

    public TableChange with(StreamChange other) {
        return TableChangeBuilder.builder(this).stream(Optional.of(other)).build();
    }

    public TableChange with(List<IndexChange> others) {
        return TableChangeBuilder.builder(this).indexes(others).build();
    }

    public static TableChange ofTags(SequencedMap<String, String> put, List<String> removed) {
        return builder().putTags(put).removeTags(removed).build();
    }

    public static TableChange ofTimeToLive(String attribute) {
        return builder().timeToLiveAttribute(attribute).build();
    }

    /// Returns the settings after this change, except for its [ResourcePolicyChange].
    ///
    /// @throws io.kvasir.model.error.InvalidArgumentException if the result is invalid
    public TableSettings appliedTo(TableSettings settings) {
        SequencedMap<String, String> tags = new LinkedHashMap<>(settings.tags());
        tagsRemoved.forEach(tags::remove);
        tags.putAll(tagsPut);
        ThroughputSettings changed =
                capacity.map(settings.throughput()::under).orElse(settings.throughput());
        for (ThroughputChange change : throughput) {
            changed = change.index().isEmpty() ? change.appliedTo(changed) : changed;
        }
        return new TableSettings(
                capacity.orElse(settings.capacity()),
                deletionProtection.orElse(settings.deletionProtection()),
                tableClass.orElse(settings.tableClass()),
                timeToLiveAttribute.isPresent()
                        ? timeToLiveAttribute.filter(name -> !name.isEmpty())
                        : settings.timeToLiveAttribute(),
                returnsExpired.orElse(settings.returnsExpired()),
                serverSideEncryption.orElse(settings.serverSideEncryption()),
                tags,
                changed,
                settings.resourcePolicy());
    }

    /// Starts a change that names no setting. Unlike the constructors, the builder keeps its form
    /// when tables get more settings.
    ///
    /// ```java
    /// client.updateTable("Music", TableChange.builder().deletionProtection(true).build());
    /// ```
    public static Builder builder() {
        return new Builder();
    }

    /// A builder of a [TableChange]. Each method names one setting of [TableSettings].
    public static final class Builder {
        private Optional<Capacity> capacity = Optional.empty();
        private Optional<Boolean> deletionProtection = Optional.empty();
        private Optional<TableClass> tableClass = Optional.empty();
        private Optional<String> timeToLiveAttribute = Optional.empty();
        private Optional<Boolean> returnsExpired = Optional.empty();
        private Optional<Boolean> serverSideEncryption = Optional.empty();
        private final SequencedMap<String, String> tagsPut = new LinkedHashMap<>();
        private final List<String> tagsRemoved = new ArrayList<>();
        private final List<ThroughputChange> throughput = new ArrayList<>();
        private Optional<StreamTagChange> streamTags = Optional.empty();
        private Optional<ResourcePolicyChange> resourcePolicy = Optional.empty();

        private Builder() {}

        public Builder capacity(Capacity value) {
            capacity = Optional.of(value);
            return this;
        }

        public Builder deletionProtection(boolean value) {
            deletionProtection = Optional.of(value);
            return this;
        }

        public Builder tableClass(TableClass value) {
            tableClass = Optional.of(value);
            return this;
        }

        public Builder timeToLiveAttribute(String value) {
            timeToLiveAttribute = Optional.of(value);
            return this;
        }

        public Builder returnsExpired(boolean value) {
            returnsExpired = Optional.of(value);
            return this;
        }

        public Builder serverSideEncryption(boolean value) {
            serverSideEncryption = Optional.of(value);
            return this;
        }

        /// Adds tags, or replaces those with the same keys.
        public Builder putTags(Map<String, String> tags) {
            tagsPut.putAll(tags);
            return this;
        }

        /// Removes tags. Keys that the table lacks are ignored.
        public Builder removeTags(List<String> keys) {
            tagsRemoved.addAll(keys);
            return this;
        }

        /// Adds a change of warm throughput, auto scaling or Contributor Insights.
        public Builder throughput(ThroughputChange change) {
            throughput.add(change);
            return this;
        }

        public Builder streamTags(StreamTagChange change) {
            streamTags = Optional.of(change);
            return this;
        }

        public Builder resourcePolicy(ResourcePolicyChange change) {
            resourcePolicy = Optional.of(change);
            return this;
        }

        public TableChange build() {
            return new TableChange(
                    capacity,
                    deletionProtection,
                    tableClass,
                    timeToLiveAttribute,
                    returnsExpired,
                    serverSideEncryption,
                    tagsPut,
                    tagsRemoved,
                    List.of(),
                    Optional.empty(),
                    throughput,
                    streamTags,
                    resourcePolicy);
        }
    }
}
