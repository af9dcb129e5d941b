package io.kvasir.cli.table;

import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.key.KeyType;
import java.util.Locale;

/// A parser of key attribute arguments: `name:type`, where the type is optional.
public final class KeyArgument {
    private KeyArgument() {}

    public static KeyAttribute parse(String word) {
        int at = word.lastIndexOf(':');
        if (at < 0) {
            return new KeyAttribute(word, KeyType.S);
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
