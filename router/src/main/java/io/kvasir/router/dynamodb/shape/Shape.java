package io.kvasir.router.dynamodb.shape;

import io.kvasir.model.table.TableName;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The type and constraints of a request value. Members and enum values are in the order in which
/// DynamoDB's messages list them.
public sealed interface Shape {
    /// A string. Length bounds are in characters; a negative bound means none.
    ///
    /// @param pattern must match the whole value
    /// @param oneOf the permitted values; if empty, any value is permitted
    /// @param arnAllowed whether an ARN of up to 1,024 characters is accepted instead
    record Text(
            int lengthMin,
            int lengthMax,
            @Nullable Pattern pattern,
            List<String> oneOf,
            boolean arnAllowed)
            implements Shape {
        static final String NAME_PATTERN = "[a-zA-Z0-9_.-]+";
        private static final Text ANY = new Text(-1, -1, null, List.of(), false);

        public Text lengths(int min, int max) {
            return new Text(min, max, pattern, oneOf, arnAllowed);
        }

        public Text matching(String expression) {
            return new Text(lengthMin, lengthMax, Pattern.compile(expression), oneOf, arnAllowed);
        }

        /// Whether a value matches the pattern. That of names is on every request's path, and is
        /// tested without a matcher.
        public boolean matches(String value) {
            if (pattern == null || !pattern.pattern().equals(NAME_PATTERN)) {
                return pattern == null || pattern.matcher(value).matches();
            }
            for (int i = 0; i < value.length(); i++) {
                if (!TableName.isAllowed(value.charAt(i))) {
                    return false;
                }
            }
            return !value.isEmpty();
        }

        public Text orArn() {
            return new Text(lengthMin, lengthMax, pattern, oneOf, true);
        }
    }

    record Flag() implements Shape {}

    /// @param kind `Integer` or `Long`, as DynamoDB names the type
    /// @param shownBare whether errors give the member's original name and omit the value, as
    ///   DynamoDB does for a few members
    record Whole(String kind, long min, long max, boolean shownBare) implements Shape {
        public Whole bare() {
            return new Whole(kind, min, max, true);
        }
    }

    /// A floating-point number, such as a date.
    record Fraction() implements Shape {}

    /// One attribute value.
    record Attribute() implements Shape {}

    /// Attribute values by name: an item, a key, the values of an expression.
    record Attributes() implements Shape {}

    /// A list. Length bounds are in elements; a negative bound means none.
    record Elements(Shape element, int lengthMin, int lengthMax) implements Shape {}

    /// @param key the constraints on every key
    /// @param valueLengthMin the minimum length of each value, which is a list; negative means none
    record Entries(Text key, Shape value, int lengthMin, int valueLengthMin, int valueLengthMax)
            implements Shape {}

    /// @param name the name in DynamoDB's service model
    record Structure(String name, List<Member> members) implements Shape {
        public @Nullable Member member(String memberName) {
            // Structures are small: a scan costs less than hashing.
            for (Member member : members) {
                if (member.name().equals(memberName)) {
                    return member;
                }
            }
            return null;
        }

        public Structure with(String memberName, Shape shape) {
            return with(new Member(memberName, shape, false));
        }

        public Structure require(String memberName, Shape shape) {
            return with(new Member(memberName, shape, true));
        }

        private Structure with(Member member) {
            List<Member> longer = new ArrayList<>(members);
            longer.add(member);
            return new Structure(name, List.copyOf(longer));
        }
    }

    /// @param path the name in error messages, which starts with a lower-case letter
    record Member(String name, String path, Shape shape, boolean required) {
        Member(String name, Shape shape, boolean required) {
            this(name, Character.toLowerCase(name.charAt(0)) + name.substring(1), shape, required);
        }
    }

    static Text text() {
        return Text.ANY;
    }

    static Text oneOf(String... values) {
        return new Text(-1, -1, null, List.of(values), false);
    }

    static Flag flag() {
        return new Flag();
    }

    static Whole integer(int min, int max) {
        return new Whole("Integer", min, max, false);
    }

    static Whole wholeLong(long min) {
        return new Whole("Long", min, Long.MAX_VALUE, false);
    }

    static Elements listOf(Shape element) {
        return new Elements(element, -1, -1);
    }

    static Elements listOf(Shape element, int lengthMin, int lengthMax) {
        return new Elements(element, lengthMin, lengthMax);
    }

    static Entries mapOf(Shape value) {
        return new Entries(Text.ANY, value, -1, -1, -1);
    }

    static Structure structure(String name) {
        return new Structure(name, List.of());
    }

    /// Returns the type name that DynamoDB's messages use.
    static String javaName(Shape shape) {
        return switch (shape) {
            case Text _ -> "java.lang.String";
            case Flag _ -> "java.lang.Boolean";
            case Whole whole -> "java.lang." + whole.kind();
            case Fraction _ -> "java.lang.Double";
            case Attribute _ -> "com.amazonaws.dynamodb.v20120810.AttributeValue";
            case Attributes _ ->
                    "java.util.Map<java.lang.String, com.amazonaws.dynamodb.v20120810.AttributeValue>";
            case Elements list -> "java.util.List<" + javaName(list.element()) + ">";
            case Entries map -> "java.util.Map<java.lang.String, " + javaName(map.value()) + ">";
            case Structure structure -> "com.amazonaws.dynamodb.v20120810." + structure.name();
        };
    }
}
