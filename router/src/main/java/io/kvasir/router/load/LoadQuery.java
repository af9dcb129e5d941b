package io.kvasir.router.load;

import io.kvasir.model.Limits;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.v1.DescribeLoadRequest;
import io.kvasir.proto.v1.LoadDimension;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// A valid load request, with its defaults filled in.
public record LoadQuery(DescribeLoadRequest request, Set<LoadDimension> by) {
    private static final List<LoadDimension> BY_DEFAULT =
            List.of(LoadDimension.BY_USER, LoadDimension.BY_TABLE, LoadDimension.BY_OPERATION);
    private static final int DURATION_MS_MIN = 100;
    private static final int DURATION_MS_DEFAULT = 2_000;
    private static final int DURATION_MS_MAX = 20_000;
    private static final int ROWS_DEFAULT = 20;
    private static final int ROWS_MAX = 200;

    /// @throws InvalidArgumentException if the request is invalid
    public static LoadQuery of(DescribeLoadRequest given) {
        List<LoadDimension> by =
                given.getByCount() == 0
                        ? BY_DEFAULT
                        : given.getByList().stream().distinct().toList();
        if (by.contains(LoadDimension.UNRECOGNIZED)
                || by.contains(LoadDimension.LOAD_DIMENSION_UNSPECIFIED)) {
            throw new InvalidArgumentException("by has a dimension that this router does not know");
        }
        if (given.getTable().isEmpty()
                && (by.contains(LoadDimension.BY_KEY_PREFIX) || !given.getIndex().isEmpty())) {
            throw new InvalidArgumentException("name a table to see key prefixes or one index");
        }
        if (given.getIndex().length() > Limits.TABLE_NAME_CHARS_MAX) {
            throw new InvalidArgumentException(
                    "index has %d characters; the limit is %d"
                            .formatted(given.getIndex().length(), Limits.TABLE_NAME_CHARS_MAX));
        }
        return new LoadQuery(
                given.toBuilder()
                        .clearBy()
                        .addAllBy(by)
                        .setDurationMs(
                                within(
                                        "duration_ms",
                                        given.getDurationMs(),
                                        DURATION_MS_DEFAULT,
                                        DURATION_MS_MIN,
                                        DURATION_MS_MAX))
                        .setLimit(within("limit", given.getLimit(), ROWS_DEFAULT, 1, ROWS_MAX))
                        .build(),
                EnumSet.copyOf(by));
    }

    private static int within(String field, int value, int otherwise, int min, int max) {
        if (value != 0 && (value < min || value > max)) {
            throw new InvalidArgumentException(
                    "%s is %s; it must be %d to %d"
                            .formatted(field, Integer.toUnsignedString(value), min, max));
        }
        return value == 0 ? otherwise : value;
    }

    public boolean hasKeys() {
        return by.contains(LoadDimension.BY_KEY_PREFIX);
    }

    public Duration duration() {
        return Duration.ofMillis(request.getDurationMs());
    }

    boolean selects(Part part) {
        return (request.getTable().isEmpty() || request.getTable().equals(part.table().value()))
                && (request.getIndex().isEmpty() || request.getIndex().equals(part.index()));
    }

    /// The watcher may see only the keys of the table or index that the query names.
    boolean showsKeyOf(Part part) {
        return hasKeys() && request.getIndex().equals(part.index());
    }
}
