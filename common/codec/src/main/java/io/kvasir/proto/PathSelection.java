package io.kvasir.proto;

import com.google.protobuf.InvalidProtocolBufferException;
import io.kvasir.model.Bytes;
import io.kvasir.model.collection.FrozenMap;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.expression.Path;
import io.kvasir.model.expression.PathStep;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.AttributeValue.ListValue;
import io.kvasir.model.item.AttributeValue.MapValue;
import io.kvasir.model.item.Item;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A trie of the document paths that a request names, for working on an encoded item without
/// decoding the rest of it. The paths may overlap.
///
/// It decodes a *partial item*, in which each of its paths has the same value as in the whole item.
/// The maps on the way lack their other entries, and the lists have a placeholder for each other
/// element. Expressions run on a partial item as on a whole one, and an update changes the size of
/// both by the same amount.
public final class PathSelection {
    /// The placeholder, which is recognized by its identity.
    private static final AttributeValue SKIPPED = new AttributeValue.NullValue();

    private Map<String, PathSelection> entries = Map.of();
    private Map<Integer, PathSelection> elements = Map.of();

    /// A bit for the hash code of each name in `entries`, modulo 64.
    private long nameBits;

    /// One more than the highest index in `elements`.
    private long indexEnd;

    /// Whether a path ends here.
    private boolean whole;

    /// Whether a path ends at an element of this list. An update may remove that one and so move
    /// the others. All selected elements are then decoded whole, so that none needs its old
    /// position.
    private boolean wholeElements;

    private PathSelection() {}

    /// @param paths bound paths
    public static PathSelection of(List<Path> paths) {
        PathSelection root = new PathSelection();
        paths.forEach(root::add);
        return root;
    }

    private void add(Path path) {
        PathSelection parent = this;
        PathSelection node = this;
        for (PathStep step : path.steps()) {
            parent = node;
            node = node.child(step);
        }
        node.whole = true;
        parent.wholeElements |= path.steps().getLast() instanceof PathStep.Index;
    }

    /// Most nodes are leaves, so each map is created with its first child.
    private PathSelection child(PathStep step) {
        if (step instanceof PathStep.Index(int index)) {
            elements = elements.isEmpty() ? new HashMap<>(4) : elements;
            indexEnd = Math.max(indexEnd, index + 1L);
            return elements.computeIfAbsent(index, absent -> new PathSelection());
        }
        entries = entries.isEmpty() ? new HashMap<>(4) : entries;
        nameBits |= 1L << step.toString().hashCode();
        return entries.computeIfAbsent(step.toString(), absent -> new PathSelection());
    }

    /// Returns the current entry's name, unless its hash code shows that it is not selected.
    private @Nullable String candidate(ItemReader in) throws InvalidProtocolBufferException {
        int hash = 0;
        for (int i = 0; i < in.nameLength(); i++) {
            byte next = in.array()[in.nameOffset() + i];
            if (next < 0) {
                // The bytes give the hash code of the string only in ASCII.
                return in.name();
            }
            hash = 31 * hash + next;
        }
        return (nameBits & 1L << hash) == 0 ? null : in.name();
    }

    private @Nullable PathSelection element(int index) {
        return index < indexEnd ? elements.get(index) : null;
    }

    /// Decodes the partial item.
    ///
    /// @param item an encoded kvasir.v1.Item
    /// @throws InvalidArgumentException if the item is malformed
    public Item decode(Bytes item) {
        return ItemReader.read(item, in -> new Item(decodeEntries(in)));
    }

    private AttributeValue decodeValue(ItemReader in) throws InvalidProtocolBufferException {
        if (whole || (in.type() != ValueType.M && in.type() != ValueType.L)) {
            return in.value();
        }
        return in.type() == ValueType.M
                ? new MapValue(decodeEntries(in.elements()))
                : new ListValue(decodeElements(in.elements()));
    }

    private SequencedMap<String, AttributeValue> decodeEntries(ItemReader in)
            throws InvalidProtocolBufferException {
        var decoded = new FrozenMap.Builder<AttributeValue>(entries.size());
        while (in.next()) {
            String name = candidate(in);
            PathSelection selected = name == null ? null : entries.get(name);
            if (name != null && selected != null) {
                decoded.put(name, selected.decodeValue(in));
            }
        }
        return decoded.build();
    }

    private List<AttributeValue> decodeElements(ItemReader in)
            throws InvalidProtocolBufferException {
        List<AttributeValue> decoded = new ArrayList<>(in.remaining());
        while (in.next()) {
            PathSelection selected = element(decoded.size());
            if (selected == null) {
                decoded.add(SKIPPED);
            } else {
                decoded.add(wholeElements ? in.value() : selected.decodeValue(in));
            }
        }
        return decoded;
    }

    /// Writes the entries of an item or map after an update of its partial form.
    ///
    /// @param in the old entries
    /// @param names those selected entries that may have changed
    void spliceEntries(
            ItemReader in, Set<String> names, Map<String, AttributeValue> updated, ItemWriter out)
            throws InvalidProtocolBufferException {
        Map<String, AttributeValue> unwritten = new LinkedHashMap<>(updated);
        unwritten.keySet().retainAll(names);
        while (in.next()) {
            String name = candidate(in);
            PathSelection selected =
                    name != null && names.contains(name) ? entries.get(name) : null;
            if (name == null || selected == null) {
                in.copyElement(out);
                continue;
            }
            AttributeValue value = unwritten.remove(name);
            if (value == null) {
                ItemReader.require(!updated.containsKey(name), "a name occurs twice");
            } else {
                int entry = out.openEntry(name);
                selected.spliceValue(ItemReader.VALUE_TAG, in, value, out);
                out.close(entry);
            }
        }
        unwritten.forEach((name, value) -> out.entry(name, value, in.level()));
    }

    private void spliceValue(int tag, ItemReader in, AttributeValue updated, ItemWriter out)
            throws InvalidProtocolBufferException {
        if (whole || (in.type() != ValueType.M && in.type() != ValueType.L)) {
            out.value(tag, updated, in.level());
            return;
        }
        int message = out.open(tag);
        int container = out.open(in.type().tag);
        if (in.type() == ValueType.M && updated instanceof MapValue map) {
            spliceEntries(in.elements(), entries.keySet(), map.entries(), out);
        } else if (in.type() == ValueType.L && updated instanceof ListValue list) {
            spliceElements(in.elements(), list.elements(), out);
        } else {
            throw new InvalidProtocolBufferException("a name occurs twice");
        }
        out.close(container);
        out.close(message);
    }

    /// Placeholders and partial elements keep their order, and no update removes one.
    @SuppressWarnings("ReferenceEquality")
    private void spliceElements(ItemReader in, List<AttributeValue> updated, ItemWriter out)
            throws InvalidProtocolBufferException {
        int index = 0;
        for (AttributeValue element : updated) {
            if (wholeElements && element != SKIPPED) {
                out.value(ItemReader.ELEMENT_TAG, element, in.level());
                continue;
            }
            PathSelection selected;
            do {
                ItemReader.require(in.next(), "a name occurs twice");
                selected = element(index++);
            } while (wholeElements && selected != null);
            if (selected == null) {
                in.copyElement(out);
            } else {
                selected.spliceValue(ItemReader.ELEMENT_TAG, in, element, out);
            }
        }
    }
}
