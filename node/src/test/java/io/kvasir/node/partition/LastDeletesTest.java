package io.kvasir.node.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.model.partition.Epoch;
import io.kvasir.node.partition.log.Entry;
import io.kvasir.node.partition.transaction.LockRecord;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LastDeletesTest {
    private static final Bytes DELETED = Bytes.utf8("deleted");
    private static final Bytes OTHER = Bytes.utf8("other");

    private static Entry entry(long time, Mutation... mutations) {
        return new Entry(1, 1, 0, Epoch.FIRST, time, List.of(mutations));
    }

    @Test
    void deletingOneItemDoesNotAffectAnother() {
        LastDeletes before = LastDeletes.ofAll(5);
        LastDeletes after =
                before.after(entry(9, new Mutation.Delete(Space.ITEM.key(DELETED))), false);
        assertThat(after.of(DELETED)).isEqualTo(9);
        assertThat(after.of(OTHER)).isEqualTo(5);
        assertThat(after.latest()).isEqualTo(9);
        assertThat(before.of(DELETED)).isEqualTo(5);
    }

    @Test
    void laterDeletionsLeaveEarlierBoundsUnchanged() {
        List<Bytes> keys = IntStream.range(0, 100).mapToObj(i -> Bytes.utf8("key" + i)).toList();
        LastDeletes before =
                LastDeletes.ofAll(5)
                        .after(entry(7, new Mutation.Delete(Space.ITEM.key(DELETED))), false);
        Mutation[] all =
                keys.stream()
                        .map(key -> new Mutation.Delete(Space.ITEM.key(key)))
                        .toArray(Mutation[]::new);

        LastDeletes after = before.after(entry(9, all), false);

        assertThat(keys).allMatch(key -> after.of(key) == 9 && before.of(key) < 9);
        assertThat(after.of(DELETED)).isGreaterThanOrEqualTo(7);
    }

    @Test
    void ignoresDeletionsOfOtherRecords() {
        LastDeletes before = LastDeletes.ofAll(5);
        Entry entry =
                entry(
                        9,
                        new Mutation.Delete(LockRecord.key(DELETED)),
                        new Mutation.DeleteRange(
                                Space.EXPIRY.key(DELETED), Space.EXPIRY.key(OTHER)));
        assertThat(before.after(entry, false)).isEqualTo(before);
    }

    @Test
    void rangeDeletionOrMergeAppliesToAllItems() {
        LastDeletes before = LastDeletes.ofAll(5);
        Entry removal =
                entry(9, new Mutation.DeleteRange(Space.ITEM.key(DELETED), Space.ITEM.key(OTHER)));
        assertThat(before.after(removal, false).of(Bytes.EMPTY)).isEqualTo(9);
        assertThat(before.after(entry(8), true).of(OTHER)).isEqualTo(8);
    }
}
