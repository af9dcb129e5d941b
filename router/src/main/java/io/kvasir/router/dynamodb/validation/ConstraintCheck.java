package io.kvasir.router.dynamodb.validation;

import io.kvasir.model.error.ErrorText;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.json.AttributeInput;
import io.kvasir.router.dynamodb.json.AttributeMap;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.shape.Shape;
import io.kvasir.router.dynamodb.shape.Shape.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A validator for the constraints in a request's shape. Like DynamoDB's framework, it reports all
/// violations in one message.
public final class ConstraintCheck {
    private static final int FAULTS_MAX = 10;
    private static final int ARN_CHARS_MAX = 1024;

    private final List<String> faults = new ArrayList<>();

    private final boolean showsValues;

    /// The steps to the current value, which are joined only for a violation.
    private final List<Object> path = new ArrayList<>(2);

    private ConstraintCheck(boolean showsValues) {
        this.showsValues = showsValues;
    }

    /// @throws DynamoDbException ValidationException with up to ten violations
    public static void check(Structure request) {
        check(request, true);
    }

    /// Like `check`, but omits the invalid values from the message.
    public static void checkWithoutValues(Structure request) {
        check(request, false);
    }

    private static void check(Structure request, boolean showsValues) {
        ConstraintCheck check = new ConstraintCheck(showsValues);
        check.members(request);
        check.finish();
    }

    /// Checks a single member, ahead of the others.
    public static void checkAlone(Structure request, String name) {
        @Nullable Member member = request.shape().member(name);
        if (member != null) {
            ConstraintCheck check = new ConstraintCheck(true);
            check.member(request, member);
            check.finish();
        }
    }

    private void finish() {
        if (!faults.isEmpty()) {
            throw DynamoDbException.validation(
                    faults.size()
                            + (faults.size() == 1 ? " validation error" : " validation errors")
                            + " detected: "
                            + String.join("; ", faults));
        }
    }

    private void members(Structure structure) {
        List<Member> members = structure.shape().members();
        for (int i = 0; i < members.size(); i++) {
            member(structure, members.get(i));
        }
    }

    private void member(Structure structure, Member member) {
        @Nullable Object value = structure.get(member.name());
        path.add(member.path());
        if (value != null) {
            value(member.shape(), value);
        } else if (member.required()) {
            add(null, "Member must not be null");
        }
        path.removeLast();
    }

    /// @param position a list element's number, or a map value's key
    private void element(Shape shape, Object value, Object position) {
        path.add(position);
        path.add("member");
        value(shape, value);
        path.removeLast();
        path.removeLast();
    }

    private String at() {
        return path.stream().map(Object::toString).collect(Collectors.joining("."));
    }

    private void value(Shape shape, Object value) {
        switch (shape) {
            case Shape.Text text -> text(text, (String) value);
            case Shape.Whole whole -> whole(whole, (Long) value);
            case Shape.Elements list -> elements(list, (List<?>) value);
            case Shape.Entries map -> entries(map, (SequencedMap<?, ?>) value);
            case Shape.Structure _ -> members((Structure) value);
            case Shape.Flag _, Shape.Fraction _, Shape.Attribute _, Shape.Attributes _ -> {}
        }
    }

    private void text(Shape.Text shape, String value) {
        if (shape.arnAllowed() && value.startsWith("arn:")) {
            length(value, value.length(), -1, ARN_CHARS_MAX);
            return;
        }
        // An empty name of an existing table is reported only as too short.
        boolean matched = value.isEmpty() && shape.lengthMin() == 1;
        if (!matched && !shape.matches(value)) {
            add(value, "Member must satisfy regular expression pattern: " + shape.pattern());
        }
        length(value, value.length(), shape.lengthMin(), shape.lengthMax());
        if (!shape.oneOf().isEmpty() && !shape.oneOf().contains(value)) {
            add(
                    value,
                    "Member must satisfy enum value set: ["
                            + String.join(", ", shape.oneOf())
                            + "]");
        }
    }

    private void whole(Shape.Whole shape, Long value) {
        if (value < shape.min()) {
            whole(shape, value, "greater than or equal to " + shape.min());
        }
        if (value > shape.max()) {
            whole(shape, value, "less than or equal to " + shape.max());
        }
    }

    private void whole(Shape.Whole shape, Long value, String bound) {
        if (shape.shownBare() && !isFull()) {
            String at = at();
            String name = Character.toUpperCase(at.charAt(0)) + at.substring(1);
            faults.add(
                    "Value at '"
                            + name
                            + "' failed to satisfy constraint: Member must have value "
                            + bound);
        } else {
            add(value, "Member must have value " + bound);
        }
    }

    private void elements(Shape.Elements shape, List<?> list) {
        length(list, list.size(), shape.lengthMin(), shape.lengthMax());
        for (int i = 0; i < list.size() && !isFull(); i++) {
            element(shape.element(), list.get(i), i + 1);
        }
    }

    private void entries(Shape.Entries shape, SequencedMap<?, ?> map) {
        length(map, map.size(), shape.lengthMin(), -1);
        keys(shape, map);
        if (shape.valueLengthMin() >= 0) {
            for (Object value : map.sequencedValues()) {
                int size = ((List<?>) value).size();
                if (size < shape.valueLengthMin() || size > shape.valueLengthMax()) {
                    add(
                            map,
                            "Map value must satisfy constraint: ["
                                    + lengthMaxText(shape.valueLengthMax())
                                    + ", "
                                    + lengthMinText(shape.valueLengthMin())
                                    + "]");
                    break;
                }
            }
        }
        for (Map.Entry<?, ?> entry : map.sequencedEntrySet()) {
            element(shape.value(), entry.getValue(), entry.getKey());
        }
    }

    /// In maps of lists (batch writes), invalid keys are reported only if there is no earlier
    /// violation. Maps of structures (batch reads) are shown as JSON.
    private void keys(Shape.Entries shape, SequencedMap<?, ?> map) {
        boolean ofLists = shape.valueLengthMin() >= 0;
        if (ofLists && !faults.isEmpty()) {
            return;
        }
        for (Object key : map.sequencedKeySet()) {
            if (!fits(shape.key(), (String) key)) {
                String text = "Map keys must satisfy constraint: " + constraints(shape.key());
                if (ofLists) {
                    add(map, text);
                } else {
                    addShown(RequestJson.of(map), text);
                }
                return;
            }
        }
    }

    private static boolean fits(Shape.Text shape, String key) {
        if (shape.arnAllowed() && key.startsWith("arn:")) {
            return key.length() <= ARN_CHARS_MAX;
        }
        return shape.matches(key)
                && key.length() >= shape.lengthMin()
                && (shape.lengthMax() < 0 || key.length() <= shape.lengthMax());
    }

    private static String constraints(Shape.Text key) {
        List<String> parts = new ArrayList<>();
        if (key.lengthMax() >= 0) {
            parts.add(lengthMaxText(key.lengthMax()));
        }
        if (key.lengthMin() >= 0) {
            parts.add(lengthMinText(key.lengthMin()));
        }
        if (key.pattern() != null) {
            parts.add("Member must satisfy regular expression pattern: " + key.pattern());
        }
        return "[" + String.join(", ", parts) + "]";
    }

    private void length(Object value, int length, int min, int max) {
        if (min >= 0 && length < min) {
            add(value, lengthMinText(min));
        }
        if (max >= 0 && length > max) {
            add(value, lengthMaxText(max));
        }
    }

    private static String lengthMinText(int min) {
        return "Member must have length greater than or equal to " + min;
    }

    private static String lengthMaxText(int max) {
        return "Member must have length less than or equal to " + max;
    }

    private boolean isFull() {
        return faults.size() >= FAULTS_MAX;
    }

    private void add(@Nullable Object value, String constraint) {
        if (isFull()) {
            return;
        }
        if (value == null) {
            faults.add(fault("null ", constraint));
        } else {
            faults.add(fault(showsValues ? quoted(shown(value)) : "", constraint));
        }
    }

    private void addShown(String value, String constraint) {
        if (!isFull()) {
            faults.add(fault(quoted(value), constraint));
        }
    }

    private static String quoted(String value) {
        return "'" + ErrorText.value(value) + "' ";
    }

    private String fault(String shown, String constraint) {
        return "Value "
                + shown
                + "at "
                + quoted(at())
                + "failed to satisfy constraint: "
                + constraint;
    }

    /// Formats a value as DynamoDB's messages do.
    private static String shown(Object value) {
        return switch (value) {
            case List<?> list ->
                    "["
                            + String.join(", ", list.stream().map(ConstraintCheck::shown).toList())
                            + "]";
            case Map<?, ?> map ->
                    "{"
                            + String.join(
                                    ", ",
                                    map.entrySet().stream()
                                            .map(entry ->
                                                    entry.getKey() + "=" + shown(entry.getValue()))
                                            .toList())
                            + "}";
            case Structure structure -> shown(structure);
            case AttributeMap attributes -> attributes.values().toString();
            case AttributeInput attribute -> attribute.value().toString();
            default -> value.toString();
        };
    }

    private static String shown(Structure structure) {
        List<String> parts = new ArrayList<>();
        for (Member member : structure.shape().members()) {
            @Nullable Object value = structure.get(member.name());
            if (value != null) {
                parts.add(member.path() + "=" + shown(value));
            }
        }
        return structure.shape().name() + "(" + String.join(", ", parts) + ")";
    }
}
