package io.kvasir.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.table.Table;
import io.kvasir.proto.internal.v1.ChangedKeysPosition;
import io.kvasir.proto.internal.v1.ChangedKeysResponse;
import io.kvasir.proto.internal.v1.PartitionRef;
import io.kvasir.proto.v1.ListChangedRequest;
import io.kvasir.proto.v1.ListChangedResponse;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class ChangeListTest {
    private static final Table TABLE = ReplyCacheTest.table("one", 1);
    private static final PartitionRef FIRST = PartitionRef.newBuilder().setId(1).build();

    @Test
    void resumesEachPartitionAtItsEarliestPosition() {
        ListChangedResponse response =
                list(TABLE, ByteString.EMPTY)
                        .response(
                                List.of(
                                        part(1, 9).addHashes(5).build(),
                                        part(2, 3).addHashes(6).build(),
                                        part(1, 7).build()));

        assertThat(response.hasReset()).isFalse();
        assertThat(response.getHashesList()).containsExactly(5L, 6L);
        assertThat(list(TABLE, response.getPosition()).request(FIRST).getAfter().getAppliedIndex())
                .isEqualTo(7);
    }

    @Test
    void resetsIfAnyPartitionIsIncompleteOrTheListIsTooLong() {
        ChangeList list = list(TABLE, ByteString.EMPTY);
        for (ChangedKeysResponse.Builder other :
                List.of(
                        part(2, 1).setComplete(false),
                        part(2, 1).addAllHashes(Collections.nCopies(ChangeList.HASHES_MAX, 1L)))) {
            ListChangedResponse response =
                    list.response(List.of(part(1, 1).addHashes(5).build(), other.build()));

            assertThat(response.getReset().getId()).isEqualTo("one");
            assertThat(response.getHashesList()).isEmpty();
        }
    }

    @Test
    void discardsThePositionOfAnotherTableOrTtlSetting() {
        ByteString position =
                list(TABLE, ByteString.EMPTY).response(List.of(part(1, 9).build())).getPosition();

        for (Table other : List.of(ReplyCacheTest.table("two", 2), ReplyCacheTest.withTtl())) {
            assertThat(list(other, position).request(FIRST).getAfter())
                    .isEqualTo(ChangedKeysPosition.getDefaultInstance());
        }
    }

    @Test
    void rejectsAMalformedPosition() {
        assertThatThrownBy(() -> list(TABLE, ByteString.copyFromUtf8("nonsense")))
                .isInstanceOf(InvalidArgumentException.class)
                .hasMessageContaining("position");
    }

    private static ChangeList list(Table table, ByteString position) {
        return new ChangeList(table, ListChangedRequest.newBuilder().setPosition(position).build());
    }

    private static ChangedKeysResponse.Builder part(long partition, long index) {
        return ChangedKeysResponse.newBuilder()
                .setComplete(true)
                .setPosition(
                        ChangedKeysPosition.newBuilder()
                                .setPartition(partition)
                                .setAppliedIndex(index));
    }
}
