package io.kvasir.deploy;

import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.ParenthesizedTree;
import com.sun.source.tree.SwitchExpressionTree;
import com.sun.source.tree.SwitchTree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.TreeScanner;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// A finder of the methods of one file that search a message, compare it with a constant, or search
/// any text for a phrase. It has no types, and recognizes messages by the names that yield them.
final class MessageTextScanner extends TreeScanner<Void, Void> {
    private static final Pattern GETTER =
            Pattern.compile(
                    "get\\w*(Message|Description|Problem|Reason|Error|NextStep)|message|error");
    private static final Pattern VARIABLE = Pattern.compile("message|problem|reason|risk|error");
    private static final Pattern THROWABLE = Pattern.compile("e|cause|thrown|failure");
    private static final Pattern CONSTANT = Pattern.compile("\".*\"|(\\w+\\.)*[A-Z][A-Z0-9_]+");
    private static final Pattern PHRASE = Pattern.compile("[a-z]{2,} [a-z]{2,}");
    private static final Set<String> SEARCHES =
            Set.of(
                    "contains",
                    "startsWith",
                    "endsWith",
                    "matches",
                    "indexOf",
                    "lastIndexOf",
                    "split");
    private static final Set<String> CONVERSIONS =
            Set.of("valueOf", "requireNonNullElse", "toLowerCase", "strip", "substring");

    private final Consumer<String> found;
    private final Set<String> phrases = new HashSet<>();
    private final Set<String> messages = new HashSet<>();
    private String method = "";

    /// @param found receives the names of the methods
    MessageTextScanner(Consumer<String> found) {
        this.found = found;
    }

    @Override
    public Void visitMethod(MethodTree tree, Void none) {
        String outer = method;
        if (outer.isEmpty()) {
            method = tree.getName().toString();
            messages.clear();
        }
        super.visitMethod(tree, null);
        method = outer;
        return null;
    }

    @Override
    public Void visitVariable(VariableTree tree, Void none) {
        ExpressionTree value = tree.getInitializer();
        if (value != null && isPhrase(value)) {
            phrases.add(tree.getName().toString());
        } else if (value != null
                && "String".equals(String.valueOf(tree.getType()))
                && isMessage(value)) {
            messages.add(tree.getName().toString());
        }
        return super.visitVariable(tree, null);
    }

    @Override
    public Void visitMethodInvocation(MethodInvocationTree call, Void none) {
        if (call.getMethodSelect() instanceof MemberSelectTree select
                && !call.getArguments().isEmpty()) {
            String name = select.getIdentifier().toString();
            ExpressionTree receiver = select.getExpression();
            ExpressionTree argument = call.getArguments().getFirst();
            report(
                    switch (name) {
                        case "matcher" -> isMessage(argument);
                        case "equals", "equalsIgnoreCase" ->
                                (isMessage(receiver) && isConstant(argument))
                                        || (isConstant(receiver) && isMessage(argument));
                        default ->
                                SEARCHES.contains(name)
                                        && (isMessage(receiver) || isPhrase(argument));
                    });
        }
        return super.visitMethodInvocation(call, null);
    }

    @Override
    public Void visitSwitch(SwitchTree tree, Void none) {
        report(isGetter(tree.getExpression()));
        return super.visitSwitch(tree, null);
    }

    @Override
    public Void visitSwitchExpression(SwitchExpressionTree tree, Void none) {
        report(isGetter(tree.getExpression()));
        return super.visitSwitchExpression(tree, null);
    }

    private void report(boolean testsText) {
        if (testsText) {
            found.accept(method);
        }
    }

    /// A variable named `reason` in a `switch` is an enum or a sealed type.
    private boolean isGetter(ExpressionTree selector) {
        return selector instanceof ParenthesizedTree inner
                && inner.getExpression() instanceof MethodInvocationTree call
                && isMessage(call);
    }

    private boolean isMessage(ExpressionTree tree) {
        return switch (tree) {
            case IdentifierTree variable ->
                    VARIABLE.matcher(variable.getName()).matches()
                            || messages.contains(variable.toString());
            case MethodInvocationTree call
                    when call.getMethodSelect() instanceof MemberSelectTree select ->
                    isMessage(
                            select.getExpression(),
                            select.getIdentifier().toString(),
                            call.getArguments());
            case MethodInvocationTree call ->
                    GETTER.matcher(call.getMethodSelect().toString()).matches();
            default -> false;
        };
    }

    private boolean isMessage(
            ExpressionTree receiver, String name, List<? extends ExpressionTree> arguments) {
        if (CONVERSIONS.contains(name)) {
            return isMessage(receiver) || arguments.stream().anyMatch(this::isMessage);
        }
        return name.equals("toString")
                ? THROWABLE.matcher(receiver.toString()).matches()
                : arguments.isEmpty() && GETTER.matcher(name).matches();
    }

    private boolean isPhrase(ExpressionTree tree) {
        return tree instanceof LiteralTree literal
                ? literal.getValue() instanceof String text && PHRASE.matcher(text).find()
                : phrases.contains(
                        tree instanceof MemberSelectTree member
                                ? member.getIdentifier().toString()
                                : tree.toString());
    }

    private static boolean isConstant(ExpressionTree tree) {
        return CONSTANT.matcher(tree.toString()).matches();
    }
}
