package io.kvasir.router.dynamodb.operation.stream;

import io.kvasir.router.dynamodb.error.DynamoDbErrorType;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.streams.Position;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;

/// A read position in a shard, which clients hold as opaque text. It is valid on every router.
///
/// @param stream the stream ARN
/// @param shard the shard id
/// @param after the position of the last change read
record ShardIterator(String stream, String shard, Position after, Instant issuedAt) {
    static final Duration VALID = Duration.ofMinutes(15);

    /// The delimiter that DynamoDB's iterators use.
    private static final String FORM = "|1|";

    private static final String SEPARATOR = ",";
    private static final int RADIX = 36;

    /// @throws DynamoDbException ValidationException if the text is malformed,
    ///   ExpiredIteratorException if the iterator is too old
    static ShardIterator parse(String text, Instant now) {
        int end = text.lastIndexOf(FORM);
        if (end < 0) {
            throw invalid();
        }
        ShardIterator read;
        try {
            String[] parts =
                    new String(
                                    Base64.getDecoder().decode(text.substring(end + FORM.length())),
                                    StandardCharsets.UTF_8)
                            .split(SEPARATOR, -1);
            if (parts.length != 4) {
                throw invalid();
            }
            read =
                    new ShardIterator(
                            text.substring(0, end),
                            parts[0],
                            new Position(
                                    Long.parseUnsignedLong(parts[1], RADIX),
                                    Integer.parseUnsignedInt(parts[2], RADIX)),
                            Instant.ofEpochMilli(Long.parseLong(parts[3], RADIX)));
        } catch (IllegalArgumentException e) {
            throw invalid();
        }
        if (read.issuedAt().plus(VALID).isBefore(now)) {
            throw DynamoDbException.of(
                    DynamoDbErrorType.EXPIRED_ITERATOR, "Shard iterator has expired");
        }
        return read;
    }

    private static DynamoDbException invalid() {
        return DynamoDbException.validation("Invalid ShardIterator");
    }

    /// Returns a new iterator that continues after `position` in the same shard.
    ShardIterator next(Position position, Instant now) {
        return new ShardIterator(stream, shard, position, now);
    }

    String text() {
        String place =
                String.join(
                        SEPARATOR,
                        shard,
                        Long.toUnsignedString(after.version(), RADIX),
                        Integer.toString(after.rank(), RADIX),
                        Long.toString(issuedAt.toEpochMilli(), RADIX));
        return stream
                + FORM
                + Base64.getEncoder().encodeToString(place.getBytes(StandardCharsets.UTF_8));
    }
}
