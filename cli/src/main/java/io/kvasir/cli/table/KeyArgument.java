package io.kvasir.cli.table;

import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.key.KeyType;
import java.util.Locale;
import java.util.function.Function;

/// A parser of key attribute arguments: `name:type`, where the type is optional.
public final class KeyArgument {
    private KeyArgument() {}

    /// The type is S by default.
    public static KeyAttribute parse(String word) {
        return parse(word, _ -> KeyType.S);
    }

    /// @param untyped the type of an attribute that is given without one
    static KeyAttribute parse(String word, Function<String, KeyType> untyped) {
        int at = word.lastIndexOf(':');
        if (at < 0) {
            return new KeyAttribute(word, untyped.apply(word));
        }
        String type = word.substring(at + 1).toUpperCase(Locale.ROOT);
        return new KeyAttribute(
                word.substring(0, at),
                switch (type) {
                    case "S" -> KeyType.S;
                    case "N" -> KeyType.N;
                    case "B" -> KeyType.B;
                    default ->
                            throw new InvalidArgumentException(
                                    "the type of key '"
                                            + word
                                            + "' is '"
                                            + type
                                            + "'; it must be S, N or B");
                });
    }
}
