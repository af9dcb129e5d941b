package io.kvasir.access.policy;

import io.kvasir.model.error.InvalidArgumentException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A value of a policy, with variables such as `${aws:username}`. Substituted text never acts as a
/// wildcard, and a template whose variable has no value matches nothing.
final class Template {
    private static final Pattern VARIABLE =
            Pattern.compile("\\$\\{([^,}]++)(?:, *+'([^'}]*+)' *+)?}");

    private record Variable(KeyName key, @Nullable String fallback) {}

    /// The text before, between and after the variables.
    private final List<Glob> fixed = new ArrayList<>();

    private final List<Variable> variables = new ArrayList<>();

    Template(String text, Function<String, Glob> syntax) {
        Matcher variable = VARIABLE.matcher(text);
        List<Glob> run = new ArrayList<>();
        int end = 0;
        for (int start = text.indexOf("${"); start >= 0; start = text.indexOf("${", end)) {
            if (!variable.region(start, text.length()).lookingAt()) {
                throw new InvalidArgumentException(
                        "a variable in '" + text + "' must be ${KEY} or ${KEY, 'default'}");
            }
            run.add(syntax.apply(text.substring(end, start)));
            end = variable.end();
            String name = variable.group(1).strip();
            if (List.of("*", "?", "$").contains(name)) {
                run.add(Glob.literal(name));
            } else {
                variables.add(new Variable(singleValued(name), variable.group(2)));
                fixed.add(Glob.joined(run));
                run.clear();
            }
        }
        run.add(syntax.apply(text.substring(end)));
        fixed.add(Glob.joined(run));
    }

    private static KeyName singleValued(String name) {
        KeyName key = KeyName.parse(name);
        if (key.key().type() == ConditionKey.Type.STRINGS) {
            throw new InvalidArgumentException(
                    name + " has several values, so it cannot be a variable");
        }
        return key;
    }

    List<KeyName> keys() {
        return variables.stream().map(Variable::key).toList();
    }

    /// Whether a variable has a value that would make an ARN pattern match more than intended. A
    /// value with `*` could match requests for all tables or objects, whose ARNs have a literal
    /// `*`. A token's subject with `/` could match the indexes or objects under another name.
    boolean escapesArn(Context context) {
        for (Variable variable : variables) {
            for (String value : context.values(variable.key())) {
                if (value.contains("*") || (value.contains("/") && variable.key().isSubject())) {
                    return true;
                }
            }
        }
        return false;
    }

    boolean matches(String text, boolean ignoresCase, Context context) {
        Glob glob = resolve(context);
        return glob != null && glob.matches(text, ignoresCase);
    }

    boolean matchesSomeStartingWith(String prefix, Context context) {
        Glob glob = resolve(context);
        return glob != null && glob.matchesSomeStartingWith(prefix);
    }

    /// Returns null if a variable has no value.
    private @Nullable Glob resolve(Context context) {
        if (variables.isEmpty()) {
            return fixed.getFirst();
        }
        List<Glob> parts = new ArrayList<>();
        for (int i = 0; i < variables.size(); i++) {
            List<String> values = context.values(variables.get(i).key());
            String value = values.size() == 1 ? values.getFirst() : variables.get(i).fallback();
            if (value == null) {
                return null;
            }
            parts.add(fixed.get(i));
            parts.add(Glob.literal(value));
        }
        parts.add(fixed.getLast());
        return Glob.joined(parts);
    }
}
