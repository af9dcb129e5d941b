package io.kvasir.proto;

import com.google.protobuf.InvalidProtocolBufferException;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// An equality test for encoded items. Equal items may have different bytes: attributes, map
/// entries and set elements can be in any order, and a number has two notations in [StoredForm].
///
/// The test skips all elements whose bytes are the same, and descends into the first that differs.
/// After a small update of a large document, it therefore follows one path to the changed value.
public final class ItemComparison {
    private ItemComparison() {}

    /// @param item an encoded kvasir.v1.Item
    /// @param other another one
    /// @throws InvalidArgumentException if a part in which the items differ is malformed
    public static boolean areEqual(Bytes item, Bytes other) {
        try {
            return item.equals(other) || areEqualMaps(ItemReader.of(item), ItemReader.of(other));
        } catch (InvalidProtocolBufferException | InvalidArgumentException irregular) {
            return ItemCodec.parse(item).equals(ItemCodec.parse(other));
        }
    }

    /// Whether one attribute is equal in both items.
    ///
    /// @param name in UTF-8
    /// @throws InvalidArgumentException if a part in which the items differ is malformed
    public static boolean isSameIn(Bytes item, Bytes other, Bytes name) {
        try {
            return areEqualValues(ItemReader.of(item).find(name), ItemReader.of(other).find(name));
        } catch (InvalidProtocolBufferException | InvalidArgumentException irregular) {
            return Objects.equals(
                    AttributeFinder.find(item, name), AttributeFinder.find(other, name));
        }
    }

    /// Null stands for a missing value.
    private static boolean areEqualValues(@Nullable ItemReader left, @Nullable ItemReader right)
            throws InvalidProtocolBufferException {
        if (left == null || right == null) {
            return left == null && right == null;
        }
        if (left.type() != right.type()) {
            return false;
        }
        return left.hasSameContent(right)
                || switch (left.type()) {
                    case S, B -> false;
                    case N, BOOL, NULL -> left.value().equals(right.value());
                    case L -> areEqualLists(left.elements(), right.elements());
                    case M -> areEqualMaps(left.elements(), right.elements());
                    case SS, NS, BS -> areEqualSets(left.elements(), right.elements());
                };
    }

    private static boolean areEqualLists(ItemReader left, ItemReader right)
            throws InvalidProtocolBufferException {
        while (left.next()) {
            if (!right.next() || !areEqualValues(left, right)) {
                return false;
            }
        }
        return !right.next();
    }

    /// Sets have no duplicates, so an element that both have at the same position can be ignored.
    private static boolean areEqualSets(ItemReader left, ItemReader right)
            throws InvalidProtocolBufferException {
        if (left.remaining() != right.remaining()) {
            return false;
        }
        Set<AttributeValue> ofLeft = new HashSet<>();
        Set<AttributeValue> ofRight = new HashSet<>();
        while (left.next() && right.next()) {
            if (!left.hasSameContent(right)) {
                ofLeft.add(left.value());
                ofRight.add(right.value());
            }
        }
        return ofLeft.equals(ofRight);
    }

    /// One entry is enough to tell most unequal maps apart. It is not compared again with the rest,
    /// which would double the work at each level of nesting.
    private static boolean areEqualMaps(ItemReader left, ItemReader right)
            throws InvalidProtocolBufferException {
        Bytes first = firstChanged(left.copy(), right.copy());
        if (first == null) {
            return true;
        }
        if (!areEqualValues(left.find(first), right.find(first))) {
            return false;
        }
        Map<Bytes, ItemReader> ofLeft = byName(left);
        Map<Bytes, ItemReader> ofRight = byName(right);
        for (var entry : ofLeft.entrySet()) {
            if (!entry.getKey().equals(first)
                    && !areEqualValues(entry.getValue(), ofRight.get(entry.getKey()))) {
                return false;
            }
        }
        return ofLeft.size() == ofRight.size();
    }

    /// Returns the name of the first entry whose bytes differ, or null if there is none.
    private static @Nullable Bytes firstChanged(ItemReader left, ItemReader right)
            throws InvalidProtocolBufferException {
        while (left.next()) {
            if (!right.next() || !left.hasSameBytes(right)) {
                return left.encodedName();
            }
        }
        return right.next() ? right.encodedName() : null;
    }

    private static Map<Bytes, ItemReader> byName(ItemReader entries)
            throws InvalidProtocolBufferException {
        Map<Bytes, ItemReader> byName = new HashMap<>();
        while (entries.next()) {
            byName.put(entries.encodedName(), entries.copy());
        }
        return byName;
    }
}
