package io.kvasir.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.kvasir.client.InstantAs;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PartitionKey;
import io.kvasir.client.RecordTable;
import io.kvasir.client.SortKey;
import io.kvasir.client.VersionAttribute;
import io.kvasir.client.VersionConflictException;
import io.kvasir.launcher.RunningCluster;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.enhanced.dynamodb.DynamoDbEnhancedClient;
import software.amazon.awssdk.enhanced.dynamodb.DynamoDbTable;
import software.amazon.awssdk.enhanced.dynamodb.extensions.VersionedRecordExtension.AttributeTags;
import software.amazon.awssdk.enhanced.dynamodb.mapper.StaticAttributeTag;
import software.amazon.awssdk.enhanced.dynamodb.mapper.StaticAttributeTags;
import software.amazon.awssdk.enhanced.dynamodb.mapper.StaticImmutableTableSchema;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.ConditionalCheckFailedException;

/// Tests that the Java client and the SDK's enhanced client share a table: each reads the other's
/// times and keys, and respects the other's versions.
@ExtendWith(Cluster.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EnhancedInteroperabilityIT {
    record Event(
            @PartitionKey String id,
            @SortKey @InstantAs(InstantAs.Form.ISO) Instant at,
            @InstantAs(InstantAs.Form.SORTABLE_ISO) Instant sortable,
            Duration length,
            LocalDate day,
            LocalTime time,
            LocalDateTime local,
            OffsetDateTime offset,
            ZonedDateTime zoned,
            MonthDay birthday,
            Period period,
            ZoneId zone,
            ZoneOffset shift,
            @VersionAttribute Long version) {
        static Event of(String id, ZonedDateTime time, Long version) {
            return new Event(
                    id,
                    time.toInstant(),
                    time.toInstant(),
                    Duration.ofSeconds(100, time.getNano()),
                    time.toLocalDate(),
                    time.toLocalTime(),
                    time.toLocalDateTime(),
                    time.toOffsetDateTime(),
                    time,
                    MonthDay.from(time),
                    Period.of(1, 2, 3),
                    time.getZone(),
                    time.getOffset(),
                    version);
        }
    }

    /// The builder through which the enhanced client creates a record.
    private record Parts(Map<String, Object> values) {
        Event build() {
            var components = Event.class.getRecordComponents();
            Object[] arguments =
                    Arrays.stream(components).map(each -> values.get(each.getName())).toArray();
            try {
                return (Event) Event.class.getDeclaredConstructors()[0].newInstance(arguments);
            } catch (ReflectiveOperationException e) {
                throw new LinkageError(e.getMessage(), e);
            }
        }
    }

    private final KvasirClient client;
    private final RecordTable<Event> own;
    private final DynamoDbTable<Event> enhanced;
    private final StaticImmutableTableSchema.Builder<Event, Parts> schema =
            StaticImmutableTableSchema.builder(Event.class, Parts.class)
                    .newItemBuilder(() -> new Parts(new HashMap<>()), Parts::build);

    EnhancedInteroperabilityIT(RunningCluster cluster, DynamoDbClient plain) {
        map("id", String.class, Event::id, StaticAttributeTags.primaryPartitionKey());
        map("at", Instant.class, Event::at, StaticAttributeTags.primarySortKey());
        map("sortable", Instant.class, Event::sortable);
        map("length", Duration.class, Event::length);
        map("day", LocalDate.class, Event::day);
        map("time", LocalTime.class, Event::time);
        map("local", LocalDateTime.class, Event::local);
        map("offset", OffsetDateTime.class, Event::offset);
        map("zoned", ZonedDateTime.class, Event::zoned);
        map("birthday", MonthDay.class, Event::birthday);
        map("period", Period.class, Event::period);
        map("zone", ZoneId.class, Event::zone);
        map("shift", ZoneOffset.class, Event::shift);
        map("version", Long.class, Event::version, AttributeTags.versionAttribute());
        client =
                KvasirClient.builder()
                        .endpoints(List.of(cluster.endpoint()))
                        .timeout(Duration.ofSeconds(60))
                        .build();
        own = client.table("shared-events", Event.class).strong();
        own.create();
        enhanced =
                DynamoDbEnhancedClient.builder()
                        .dynamoDbClient(plain)
                        .build()
                        .table(own.name(), schema.build());
    }

    @AfterAll
    void close() {
        client.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2030-01-02T03:04+01:00[Europe/Paris]",
                "2030-07-02T03:04:05.120Z",
                "1960-01-02T03:04:05.000000007-03:30"
            })
    void eachReadsTheOthersRecords(ZonedDateTime time) {
        Event ours = own.save(Event.of("ours", time, null));
        assertThat(readEnhanced(ours)).isEqualTo(Event.of("ours", time, 1L));

        enhanced.putItem(Event.of("theirs", time, null));
        assertThat(own.get("theirs", time.toInstant())).contains(Event.of("theirs", time, 1L));
    }

    @Test
    void eachRejectsAVersionThatTheOtherHasReplaced() {
        Event first = own.save(Event.of("locked", ZonedDateTime.parse("2030-01-02T03:04Z"), null));
        Event second = enhanced.updateItem(first);
        assertThatExceptionOfType(VersionConflictException.class).isThrownBy(() -> own.put(first));

        assertThat(own.save(second).version()).isEqualTo(3);
        assertThatExceptionOfType(ConditionalCheckFailedException.class)
                .isThrownBy(() -> enhanced.putItem(second));
    }

    private Event readEnhanced(Event event) {
        return enhanced.getItem(
                request -> request.key(enhanced.keyFrom(event)).consistentRead(true));
    }

    private <V> void map(
            String name, Class<V> type, Function<Event, V> getter, StaticAttributeTag... tags) {
        schema.addAttribute(
                type,
                attribute ->
                        attribute
                                .name(name)
                                .getter(getter)
                                .setter((parts, value) -> parts.values().put(name, value))
                                .tags(tags));
    }
}
