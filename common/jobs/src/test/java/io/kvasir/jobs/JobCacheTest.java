package io.kvasir.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyHashes;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.proto.internal.v1.StoredJob;
import io.kvasir.proto.v1.ListChangedResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class JobCacheTest {
    private static final KeyspaceId TABLE = new KeyspaceId(77);

    private final Map<String, Job> stored = new TreeMap<>();
    private final List<Long> hashes = new ArrayList<>();
    private final JobCache cache = new JobCache(new CountingSource());
    private Instant now = Instant.ofEpochSecond(1_000_000);
    private boolean isReset = true;
    private boolean isDown;
    private int recordsRead;

    @BeforeEach
    void load() {
        IntStream.range(0, 1000).forEach(i -> write("job" + i, Duration.ofHours(1)));
        assertThat(upcoming()).hasSize(1000);
        recordsRead = 0;
    }

    @Test
    void readsOnlyTheJobsThatChanged() {
        assertThat(upcoming()).hasSize(1000);
        assertThat(recordsRead).isZero();

        Job woken = write("job1", Duration.ZERO);
        Job deleted = write("job2", Duration.ZERO);
        stored.remove(deleted.id());
        Job own = write("own", Duration.ZERO);
        cache.expect(own.key());

        assertThat(upcoming())
                .hasSize(1000)
                .contains(woken, own)
                .noneMatch(job -> job.id().equals(deleted.id()));
        assertThat(recordsRead).isEqualTo(3);
    }

    @Test
    void findsTheJobsOfOtherRoutersAndUnlistedChanges() {
        Job created = write("other", Duration.ZERO);
        assertThat(upcoming()).contains(created);

        Job unlisted = write("job1", Duration.ZERO);
        isReset = true;
        assertThat(upcoming()).contains(unlisted);
    }

    @Test
    void aChangedNoteCausesNoScanAlsoAfterAReload() {
        cache.expect(new Job.Key(Jobs.NOTE_KIND, "turn"));
        isReset = true;
        upcoming();
        recordsRead = 0;
        Bytes key = GlobalKey.of(TABLE, Bytes.utf8(Jobs.NOTE_KIND), Bytes.utf8("turn"));
        hashes.addAll(List.of(KeyHashes.item(key, 0), KeyHashes.collection(key, 0)));

        assertThat(upcoming()).hasSize(1000);
        assertThat(recordsRead).isOne();
    }

    @Test
    void repeatsAFailedRead() {
        Job woken = write("job1", Duration.ZERO);
        isDown = true;
        assertThatThrownBy(this::upcoming).isInstanceOf(RequestFailedException.class);
        isDown = false;
        assertThat(upcoming()).contains(woken);
    }

    @Test
    void keepsADistantJobOnlyOnceItsTimeApproaches() {
        Job distant = write("job1", Duration.ofDays(1));
        assertThat(upcoming()).hasSize(999);
        now = now.plus(Duration.ofHours(22));
        assertThat(upcoming()).contains(distant);
    }

    private Collection<Job> upcoming() {
        return cache.refreshed(now).values();
    }

    private Job write(String id, Duration delay) {
        Job job =
                Job.revised(
                        StoredJob.newBuilder()
                                .setKind("copy")
                                .setId(id)
                                .setDueMillis(now.plus(delay).toEpochMilli()));
        stored.put(id, job);
        Bytes key = GlobalKey.of(TABLE, Bytes.utf8("copy"), Bytes.utf8(id));
        hashes.addAll(List.of(KeyHashes.item(key, 0), KeyHashes.collection(key, 0)));
        return job;
    }

    private final class CountingSource implements JobCache.Source {
        @Override
        public ListChangedResponse changedSince(ByteString position) {
            var changes =
                    ListChangedResponse.newBuilder()
                            .setPosition(ByteString.copyFromUtf8(Integer.toString(hashes.size())));
            if (isReset) {
                changes.getResetBuilder().setKeyspace(TABLE.value());
            } else {
                changes.addAllHashes(
                        hashes.subList(Integer.parseInt(position.toStringUtf8()), hashes.size()));
            }
            isReset = false;
            return changes.build();
        }

        @Override
        public List<Job> dueBy(Instant time) {
            recordsRead += stored.size();
            return stored.values().stream().filter(job -> job.isDueAt(time)).toList();
        }

        @Override
        public Optional<Job> get(String kind, String id) {
            if (isDown) {
                throw new RequestFailedException(ErrorCode.UNAVAILABLE, "no leader");
            }
            recordsRead++;
            return Optional.ofNullable(stored.get(id));
        }
    }
}
