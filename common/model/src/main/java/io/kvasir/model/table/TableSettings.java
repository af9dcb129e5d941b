package io.kvasir.model.table;

import io.kvasir.model.Limits;
import io.kvasir.model.error.InvalidArgumentException;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;

/// The settings of a table that can be changed online.
///
/// @param deletionProtection whether requests to delete the table are rejected
/// @param timeToLiveAttribute the attribute that holds an item's expiry time, in epoch seconds;
///   empty if TTL is off
/// @param returnsExpired whether reads return expired items until they are deleted
/// @param serverSideEncryption whether encryption with a service-managed key was requested; it is
///   reported, but nothing is encrypted
/// @param tags at most 50
/// @param throughput warm throughput, auto scaling and Contributor Insights
/// @param resourcePolicy the access policy of the table and its indexes
@RecordBuilder
public record TableSettings(
        Capacity capacity,
        boolean deletionProtection,
        TableClass tableClass,
        Optional<String> timeToLiveAttribute,
        boolean returnsExpired,
        boolean serverSideEncryption,
        SequencedMap<String, String> tags,
        ThroughputSettings throughput,
        Optional<ResourcePolicy> resourcePolicy) {
    public static final TableSettings DEFAULT =
            new TableSettings(
                    Capacity.OnDemand.UNLIMITED,
                    false,
                    TableClass.STANDARD,
                    Optional.empty(),
                    false,
                    false,
                    new LinkedHashMap<>());

    public TableSettings {
        if (tags.size() > Limits.TAGS_MAX) {
            throw new InvalidArgumentException(
                    "A table has " + tags.size() + " tags; the limit is " + Limits.TAGS_MAX);
        }
        tags = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(tags));
    }

    /// Creates settings with the default throughput settings and no resource policy.
    public TableSettings(
            Capacity capacity,
            boolean deletionProtection,
            TableClass tableClass,
            Optional<String> timeToLiveAttribute,
            boolean returnsExpired,
            boolean serverSideEncryption,
            SequencedMap<String, String> tags) {
        this(
                capacity,
                deletionProtection,
                tableClass,
                timeToLiveAttribute,
                returnsExpired,
                serverSideEncryption,
                tags,
                ThroughputSettings.DEFAULT,
                Optional.empty());
    }

    public TableSettings withCapacity(Capacity wanted) {
        return TableSettingsBuilder.builder(this)
                .capacity(wanted)
                .throughput(throughput.under(wanted))
                .build();
    }

    public TableSettings withDeletionProtection(boolean wanted) {
        return TableSettingsBuilder.builder(this).deletionProtection(wanted).build();
    }

    public TableSettings withTableClass(TableClass wanted) {
        return TableSettingsBuilder.builder(this).tableClass(wanted).build();
    }

    public TableSettings withServerSideEncryption(boolean wanted) {
        return TableSettingsBuilder.builder(this).serverSideEncryption(wanted).build();
    }

    public TableSettings withTags(SequencedMap<String, String> wanted) {
        return TableSettingsBuilder.builder(this).tags(wanted).build();
    }

    public TableSettings withThroughput(ThroughputSettings wanted) {
        return TableSettingsBuilder.builder(this).throughput(wanted).build();
    }

    public TableSettings withResourcePolicy(Optional<ResourcePolicy> wanted) {
        return TableSettingsBuilder.builder(this).resourcePolicy(wanted).build();
    }
}
