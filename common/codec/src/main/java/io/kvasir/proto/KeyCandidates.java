package io.kvasir.proto;

import io.kvasir.proto.internal.v1.StoredKeys;
import io.kvasir.proto.v1.KeyAttribute;
import io.kvasir.proto.v1.KeySchema;
import java.util.List;
import java.util.Set;

/// Operations on the key attributes that a sample of stored items allows.
public final class KeyCandidates {
    private KeyCandidates() {}

    /// The attributes that both samples allow.
    public static StoredKeys common(StoredKeys a, StoredKeys b) {
        if (a.getItems() == 0 || b.getItems() == 0) {
            return a.getItems() == 0 ? b : a;
        }
        return StoredKeys.newBuilder()
                .setItems(a.getItems() + b.getItems())
                .addAllPartitionKeys(common(a.getPartitionKeysList(), b.getPartitionKeysList()))
                .addAllSortKeys(common(a.getSortKeysList(), b.getSortKeysList()))
                .build();
    }

    private static List<String> common(List<String> a, List<String> b) {
        return a.stream().filter(Set.copyOf(b)::contains).toList();
    }

    /// A sample without items allows every key.
    public static boolean allow(StoredKeys sample, KeySchema key) {
        return sample.getItems() == 0
                || (sample.getPartitionKeysList().contains(text(key.getPartitionKey()))
                        && sample.getSortKeysList()
                                .contains(key.hasSortKey() ? text(key.getSortKey()) : ""));
    }

    /// For example `id:S,at:N`, with alternatives separated by `|`.
    public static String text(StoredKeys sample) {
        if (sample.getPartitionKeysCount() == 0 || sample.getSortKeysCount() == 0) {
            return "of no table";
        }
        String sort = String.join("|", sample.getSortKeysList());
        return String.join("|", sample.getPartitionKeysList()) + (sort.isEmpty() ? "" : "," + sort);
    }

    public static String text(KeySchema key) {
        return text(key.getPartitionKey()) + (key.hasSortKey() ? "," + text(key.getSortKey()) : "");
    }

    private static String text(KeyAttribute attribute) {
        return attribute.getName() + ":" + attribute.getType();
    }
}
