package io.kvasir.proto;

import com.google.protobuf.InvalidProtocolBufferException;
import io.kvasir.model.Bytes;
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

    private final Map<String, PathSelection> entries = new HashMap<>();
    private final Map<Integer, PathSelection> elements = new HashMap<>();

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
            node =
                    step instanceof PathStep.Index(int index)
                            ? node.elements.computeIfAbsent(index, absent -> new PathSelection())
                            : node.entries.computeIfAbsent(
                                    step.toString(), absent -> new PathSelection());
        }
        node.whole = true;
        parent.wholeElements |= path.steps().getLast() instanceof PathStep.Index;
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
        SequencedMap<String, AttributeValue> decoded = new LinkedHashMap<>();
        while (in.next()) {
            String name = in.name();
            PathSelection selected = entries.get(name);
            if (selected != null) {
                decoded.put(name, selected.decodeValue(in));
            }
        }
        return decoded;
    }

    private List<AttributeValue> decodeElements(ItemReader in)
            throws InvalidProtocolBufferException {
        List<AttributeValue> decoded = new ArrayList<>();
        while (in.next()) {
            PathSelection selected = elements.get(decoded.size());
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
            String name = in.name();
            PathSelection selected = names.contains(name) ? entries.get(name) : null;
            if (selected == null) {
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
                selected = elements.get(index++);
            } while (wholeElements && selected != null);
            if (selected == null) {
                in.copyElement(out);
            } else {
                selected.spliceValue(ItemReader.ELEMENT_TAG, in, element, out);
            }
        }
    }
}
