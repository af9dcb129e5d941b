package io.kvasir.router.dynamodb.json;

import io.kvasir.model.collection.FrozenMap;
import io.kvasir.router.dynamodb.shape.Shape;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A parsed request structure, whose members have the types that its shape declares. Text is a
/// `String`, a flag a `Boolean`, an integer a `Long`, a list a `List`, and a map of anything but
/// attribute values a `SequencedMap`.
public final class Structure {
    private static final int UNKNOWN_MEMBERS_MAX = 8;

    private final Shape.Structure shape;
    private final Map<String, Object> members = new LinkedHashMap<>(8);
    private List<String> unknown = List.of();
    private boolean isDeep;

    Structure(Shape.Structure shape) {
        this.shape = shape;
    }

    void put(String member, Object value) {
        members.put(member, value);
    }

    void putUnknown(String member) {
        if (unknown.size() < UNKNOWN_MEMBERS_MAX) {
            unknown = Stream.concat(unknown.stream(), Stream.of(member)).toList();
        }
    }

    /// The first few members that the shape does not declare.
    public List<String> unknownMembers() {
        return unknown;
    }

    /// Visits the texts that [#replaceTexts] would replace.
    public void forEachText(BiConsumer<String, String> visitor) {
        members.forEach((member, value) -> visit(member, value, visitor));
    }

    private static void visit(
            String member, @Nullable Object value, BiConsumer<String, String> visitor) {
        switch (value) {
            case String text -> visitor.accept(member, text);
            case List<?> list -> list.forEach(each -> visit(member, each, visitor));
            case Map<?, ?> map ->
                    map.forEach((key, each) -> {
                        visit(member, key, visitor);
                        visit(member, each, visitor);
                    });
            case Structure inner -> inner.forEachText(visitor);
            case null, default -> {}
        }
    }

    /// Replaces strings and map keys at any depth, but not within attribute values.
    ///
    /// @param replacement returns the new text, given the name of its member and the old text
    public void replaceTexts(BinaryOperator<String> replacement) {
        members.replaceAll((member, value) -> replaced(member, value, replacement));
    }

    private static Object replaced(
            String member, Object value, BinaryOperator<String> replacement) {
        return switch (value) {
            case String text -> replacement.apply(member, text);
            case List<?> list ->
                    list.stream().map(each -> replaced(member, each, replacement)).toList();
            case Map<?, ?> map -> {
                Map<String, Object> copy = new LinkedHashMap<>();
                map.forEach((key, each) ->
                        copy.put(
                                replacement.apply(member, (String) key),
                                replaced(member, each, replacement)));
                yield copy;
            }
            case Structure inner -> {
                inner.replaceTexts(replacement);
                yield inner;
            }
            default -> value;
        };
    }

    void markDeep() {
        isDeep = true;
    }

    /// Whether a value is nested so deeply that DynamoDB applies its older validation. Set only on
    /// the top-level structure.
    public boolean isDeep() {
        return isDeep;
    }

    public Shape.Structure shape() {
        return shape;
    }

    public boolean has(String member) {
        return members.containsKey(member);
    }

    /// The members that are present.
    public Set<String> names() {
        return Collections.unmodifiableSet(members.keySet());
    }

    public @Nullable Object get(String member) {
        return members.get(member);
    }

    public @Nullable String text(String member) {
        return (String) members.get(member);
    }

    public String text(String member, String fallback) {
        String value = text(member);
        return value == null ? fallback : value;
    }

    public boolean flag(String member) {
        return Boolean.TRUE.equals(members.get(member));
    }

    public Optional<Boolean> optionalFlag(String member) {
        return Optional.ofNullable((Boolean) members.get(member));
    }

    public @Nullable Long whole(String member) {
        return (Long) members.get(member);
    }

    public @Nullable Double fraction(String member) {
        return (Double) members.get(member);
    }

    /// Returns a timestamp in epoch milliseconds.
    public Optional<Long> millis(String member) {
        return Optional.ofNullable(fraction(member)).map(seconds -> Math.round(seconds * 1000));
    }

    /// Returns the members as maps, lists and scalars, without any attribute values.
    public Map<String, Object> withoutItems() {
        return plain(members);
    }

    private static Map<String, Object> plain(Map<?, ?> members) {
        Map<String, Object> plain = new LinkedHashMap<>();
        members.forEach((name, value) ->
                plain(value).ifPresent(shown -> plain.put(name.toString(), shown)));
        return plain;
    }

    private static Optional<Object> plain(@Nullable Object value) {
        return switch (value) {
            case Structure structure -> Optional.of(structure.withoutItems());
            case Map<?, ?> map -> Optional.of(plain(map));
            case List<?> list ->
                    Optional.of(list.stream().flatMap(each -> plain(each).stream()).toList());
            case String _, Number _, Boolean _ -> Optional.ofNullable(value);
            case null, default -> Optional.empty();
        };
    }

    /// Returns a copy in which members with the suffix are named without it.
    public Structure withoutSuffix(String suffix) {
        Structure copy = new Structure(shape);
        members.forEach((name, value) ->
                copy.put(
                        name.endsWith(suffix)
                                ? name.substring(0, name.length() - suffix.length())
                                : name,
                        value));
        return copy;
    }

    public @Nullable Structure structure(String member) {
        return (Structure) members.get(member);
    }

    public @Nullable AttributeMap attributes(String member) {
        return (AttributeMap) members.get(member);
    }

    public @Nullable AttributeInput attribute(String member) {
        return (AttributeInput) members.get(member);
    }

    @SuppressWarnings("unchecked") // The reader follows the shape.
    public List<String> texts(String member) {
        Object value = members.get(member);
        return value == null ? List.of() : (List<String>) value;
    }

    @SuppressWarnings("unchecked") // The reader follows the shape.
    public List<Structure> structures(String member) {
        Object value = members.get(member);
        return value == null ? List.of() : (List<Structure>) value;
    }

    @SuppressWarnings("unchecked") // The reader follows the shape.
    public List<AttributeMap> attributeMaps(String member) {
        Object value = members.get(member);
        return value == null ? List.of() : (List<AttributeMap>) value;
    }

    @SuppressWarnings("unchecked") // The reader follows the shape.
    public List<AttributeInput> attributeList(String member) {
        Object value = members.get(member);
        return value == null ? List.of() : (List<AttributeInput>) value;
    }

    @SuppressWarnings("unchecked") // The reader follows the shape.
    public <T> SequencedMap<String, T> entries(String member) {
        Object value = members.get(member);
        return value == null ? FrozenMap.empty() : (SequencedMap<String, T>) value;
    }
}
