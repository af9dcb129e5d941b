package io.kvasir.formats.csv;

import io.kvasir.archive.json.JsonItems;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.AttributeValue.ListValue;
import io.kvasir.model.item.AttributeValue.MapValue;
import io.kvasir.model.item.AttributeValue.NumberValue;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// A parser of the collections in a CSV file of the AWS console. Maps and lists are typed JSON
/// without the outer `M` or `L`, as in `{"grams":{"N":"12"}}` and `[{"S":"red"}]`. Sets are their
/// elements in braces, as in `{"red","grey"}` and `{1,2}`.
public final class ConsoleCells {
    private static final String STRING = "\"(?:[^\"\\\\]++|\\\\.)*+\"";
    private static final String TYPED = "\\{\\s*+\"(?:[SNB]S?|BOOL|NULL|L|M)\"\\s*+:";
    private static final Pattern TYPED_MEMBER =
            Pattern.compile("\\s*+(?:\\[|\\{\\s*+" + STRING + "\\s*+:)\\s*+" + TYPED);
    private static final Pattern SET =
            Pattern.compile("\\s*+\\{\\s*+(?:" + STRING + "|-?[0-9][0-9.eE+-]*+)\\s*+[,}]");
    private static final Pattern EMPTY = Pattern.compile("\\s*+(?:\\[\\s*+]|\\{\\s*+})\\s*+");

    private ConsoleCells() {}

    /// Whether a cell starts like a map or list with a typed member, which is rare in other files.
    public static boolean hasTypedMember(String cell) {
        return TYPED_MEMBER.matcher(cell).lookingAt();
    }

    /// Whether a cell starts like a set. So does an array of PostgreSQL.
    public static boolean isSet(String cell) {
        return SET.matcher(cell).lookingAt() && cell.stripTrailing().endsWith("}");
    }

    public static boolean isCollection(String cell) {
        return hasTypedMember(cell) || isSet(cell) || EMPTY.matcher(cell).matches();
    }

    /// Parses a map, a list, or a set of strings or numbers.
    ///
    /// @throws InvalidArgumentException if the cell is none of these
    public static AttributeValue collection(String cell) {
        if (isSet(cell)) {
            List<AttributeValue> elements = elements(cell);
            return set(elements.getFirst() instanceof NumberValue ? "NS" : "SS", elements);
        }
        AttributeValue members = JsonItems.readValue(cell);
        return typed(members instanceof ListValue ? "L" : "M", members);
    }

    /// Parses a set of a known type. Only that tells a set of binary values from one of strings.
    ///
    /// @param type `SS`, `NS` or `BS`
    /// @throws InvalidArgumentException if the cell is no such set
    public static AttributeValue set(String type, String cell) {
        if (!isSet(cell)) {
            throw new InvalidArgumentException("a set must have its elements in braces");
        }
        return set(type, elements(cell));
    }

    private static List<AttributeValue> elements(String set) {
        String inner = set.substring(set.indexOf('{') + 1, set.lastIndexOf('}'));
        return ((ListValue) JsonItems.readValue("[" + inner + "]")).elements();
    }

    private static AttributeValue set(String type, List<AttributeValue> elements) {
        List<AttributeValue> texts =
                elements.stream()
                        .map(each ->
                                each instanceof NumberValue && type.equals("NS")
                                        ? AttributeValue.of(JsonItems.shown(each))
                                        : each)
                        .toList();
        return typed(type, new ListValue(texts));
    }

    private static AttributeValue typed(String type, AttributeValue content) {
        return JsonItems.typedValue(new MapValue(new LinkedHashMap<>(Map.of(type, content))));
    }
}
