package io.kvasir.access.policy;

import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.table.SystemTableNames;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A pattern for ARNs. Its six fields match separately, so that a wildcard for the region cannot
/// extend into a name that the caller chooses.
final class ArnPattern {
    static final String SYSTEM_TABLES = "table/" + SystemTableNames.PREFIX;

    private static final Pattern TABLE = Pattern.compile("table/([\\w.-]+)(/.*)?");
    private static final Pattern ANY_TABLE = Pattern.compile("(table)?\\*|table/[^/]+");
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{[^}]*}");
    private static final int FIELDS = 6;
    private static final int SERVICE = 2;
    private static final int REGION = 3;
    private static final int ACCOUNT = 4;

    private final String text;
    private final List<String> sources = new ArrayList<>();
    private final List<Template> fields;

    ArnPattern(String text) {
        this.text = text;
        int start = 0;
        boolean isInVariable = false;
        for (int i = 0; i < text.length() && sources.size() < FIELDS - 1; i++) {
            isInVariable = isInVariable ? text.charAt(i) != '}' : text.startsWith("${", i);
            if (!isInVariable && text.charAt(i) == ':') {
                sources.add(text.substring(start, i));
                start = i + 1;
            }
        }
        sources.add(text.substring(start));
        boolean isComplete = sources.size() == FIELDS || text.endsWith("*");
        if (!text.equals("*") && !(text.startsWith("arn:") && isComplete)) {
            throw new InvalidArgumentException(
                    "'" + text + "' must be * or an ARN such as arn:aws:dynamodb:*:*:table/Music");
        }
        sources.addAll(Collections.nCopies(FIELDS - sources.size(), "*"));
        fields = sources.stream().map(source -> new Template(source, Glob::of)).toList();
    }

    static List<String> split(String arn) {
        return List.of(arn.split(":", FIELDS));
    }

    /// Returns the fields of an ARN in another region and account. Those that it leaves empty stay
    /// empty.
    static List<String> moved(List<String> arn, Account to) {
        if (arn.size() < FIELDS) {
            return arn;
        }
        List<String> moved = new ArrayList<>(arn);
        moved.set(REGION, arn.get(REGION).isEmpty() ? "" : to.region());
        moved.set(ACCOUNT, arn.get(ACCOUNT).isEmpty() ? "" : to.id());
        return moved;
    }

    /// @param arn the result of [#split]
    boolean matches(List<String> arn, Context context) {
        return matches(arn, false, context);
    }

    /// @param isPrefix whether the ARN's final `*` stands for any text, of which one must match
    boolean matches(List<String> arn, boolean isPrefix, Context context) {
        if (text.equals("*")) {
            return true;
        }
        boolean matches = arn.size() == FIELDS;
        for (int i = FIELDS - 1; matches && i >= 0; i--) {
            Template field = fields.get(i);
            String value = arn.get(i);
            matches =
                    ((isPrefix && i == FIELDS - 1)
                                    ? field.matchesSomeStartingWith(
                                            value.substring(0, value.length() - 1), context)
                                    : field.matches(value, false, context))
                            && !field.escapesArn(context);
        }
        return matches;
    }

    Stream<KeyName> variables() {
        return fields.stream().flatMap(field -> field.keys().stream());
    }

    /// Whether this pattern names a table without wildcards or variables, and that is not the given
    /// table.
    boolean namesOtherTable(String table) {
        Matcher named = TABLE.matcher(sources.getLast());
        return named.matches() && !named.group(1).equals(table);
    }

    /// Whether this can match the ARN of some table in the account.
    boolean admitsTables(Account account) {
        return admits(SERVICE, "dynamodb")
                && !isOutside(account)
                && ANY_TABLE.matcher(VARIABLE.matcher(sources.getLast()).replaceAll("*")).matches();
    }

    /// Whether this can match the ARN of some stream.
    boolean admitsStreams() {
        String pattern = VARIABLE.matcher(path()).replaceAll("*");
        List<String> parts = List.of(pattern.split("/", -1));
        String table = parts.size() > 1 ? parts.get(1) : "";
        return Glob.of(pattern).matchesSomeStartingWith("table/" + table + "/stream/")
                && !(parts.size() > 2
                        && List.of("index", "backup", "export", "import").contains(parts.get(2)));
    }

    /// Whether this can match an ARN, for some values of its variables.
    ///
    /// @param arn a final `*` stands for any text, and a region or account `*` for any
    boolean admits(String arn) {
        List<String> parts = split(arn);
        String path = parts.getLast();
        Glob own = Glob.of(VARIABLE.matcher(path()).replaceAll("*"));
        return IntStream.range(0, FIELDS - 1)
                        .allMatch(i -> parts.get(i).equals("*") || admits(i, parts.get(i)))
                && (path.endsWith("*")
                        ? own.matchesSomeStartingWith(path.substring(0, path.length() - 1))
                        : own.matches(path));
    }

    /// The last field, such as `table/Music`.
    String path() {
        return sources.getLast();
    }

    boolean matchesEverything() {
        return text.equals("*");
    }

    boolean namesSystemTable() {
        return sources.getLast().startsWith(SYSTEM_TABLES);
    }

    /// Whether this names DynamoDB resources that cannot be in the account.
    boolean isOutside(Account account) {
        return sources.get(SERVICE).equals("dynamodb")
                && !(admits(1, "aws")
                        && admits(REGION, account.region())
                        && admits(ACCOUNT, account.id()));
    }

    private boolean admits(int field, String value) {
        return sources.get(field).contains("${") || Glob.of(sources.get(field)).matches(value);
    }

    @Override
    public String toString() {
        return text;
    }
}
