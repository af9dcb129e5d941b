package io.kvasir.bench.counts;

import java.util.List;
import java.util.Locale;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// The names of an enum's constants on the command line, such as `get-strong`.
abstract class Words<E extends Enum<E>> implements ITypeConverter<E> {
    private final List<E> all;

    private Words(Class<E> type) {
        this.all = List.of(type.getEnumConstants());
    }

    static String of(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    @Override
    public E convert(String word) {
        return all.stream()
                .filter(each -> of(each).equals(word))
                .findFirst()
                .orElseThrow(() ->
                        new TypeConversionException(
                                "'"
                                        + word
                                        + "' is none of "
                                        + all.stream().map(Words::of).toList()));
    }

    static final class OfApi extends Words<Calls.Api> {
        OfApi() {
            super(Calls.Api.class);
        }
    }

    static final class OfOperation extends Words<Operation> {
        OfOperation() {
            super(Operation.class);
        }
    }

    static final class OfPayload extends Words<Payload> {
        OfPayload() {
            super(Payload.class);
        }
    }
}
