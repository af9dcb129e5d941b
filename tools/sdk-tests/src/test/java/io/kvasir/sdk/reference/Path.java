package io.kvasir.sdk.reference;

import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A document path: a top-level name, then names and list indexes.
public record Path(String root, List<Step> steps) {
    /// One step below the top level.
    public sealed interface Step {
        record Name(String name) implements Step {}

        record Index(int index) implements Step {}
    }

    public Path {
        steps = List.copyOf(steps);
    }

    public static Path of(String root, Step... steps) {
        return new Path(root, List.of(steps));
    }

    /// Returns the value at this path, or null.
    public @Nullable AttributeValue in(Item item) {
        AttributeValue at = item.get(root);
        for (Step step : steps) {
            at = child(at, step);
        }
        return at;
    }

    static @Nullable AttributeValue child(@Nullable AttributeValue parent, Step step) {
        return switch (step) {
            case Step.Name(String name) ->
                    parent instanceof AttributeValue.MapValue map ? map.entries().get(name) : null;
            case Step.Index(int index) ->
                    parent instanceof AttributeValue.ListValue list
                                    && index < list.elements().size()
                            ? list.elements().get(index)
                            : null;
        };
    }

    /// Returns whether one path equals the other or is a prefix of it.
    public boolean overlaps(Path other) {
        if (!root.equals(other.root)) {
            return false;
        }
        int common = Math.min(steps.size(), other.steps.size());
        return steps.subList(0, common).equals(other.steps.subList(0, common));
    }

    /// Returns whether the paths access the same value, one as a map and the other as a list.
    public boolean conflicts(Path other) {
        if (!root.equals(other.root)) {
            return false;
        }
        for (int i = 0; i < Math.min(steps.size(), other.steps.size()); i++) {
            if (!steps.get(i).getClass().equals(other.steps.get(i).getClass())) {
                return true;
            }
            if (!steps.get(i).equals(other.steps.get(i))) {
                return false;
            }
        }
        return false;
    }

    /// Renders the path with a placeholder for every name.
    String render(Substitutions substitutions) {
        StringBuilder text = new StringBuilder(substitutions.name(root));
        for (Step step : steps) {
            switch (step) {
                case Step.Name(String name) -> text.append('.').append(substitutions.name(name));
                case Step.Index(int index) -> text.append('[').append(index).append(']');
            }
        }
        return text.toString();
    }
}
