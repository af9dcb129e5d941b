package io.kvasir.streams;

import java.math.BigInteger;
import java.util.Optional;

/// A codec between shard positions and DynamoDB Streams sequence numbers. A sequence number is
/// decimal and increases within a shard: the change's version, a 64-bit hybrid timestamp, followed
/// by four digits for its rank within that version.
public final class SequenceNumbers {
    private static final int RANKS = 10_000;
    private static final BigInteger RANKS_BIG = BigInteger.valueOf(RANKS);

    /// The minimum length in DynamoDB's API model.
    private static final int DIGITS_MIN = 21;

    private SequenceNumbers() {}

    public static String of(Position position) {
        BigInteger version = new BigInteger(Long.toUnsignedString(position.version()));
        String digits =
                version.multiply(RANKS_BIG).add(BigInteger.valueOf(position.rank())).toString();
        return "0".repeat(Math.max(0, DIGITS_MIN - digits.length())) + digits;
    }

    /// A number below those of all changes in the shard.
    public static String first(Shard shard) {
        return of(Position.behind(shard.opened()));
    }

    /// A number above those of all changes in a closed shard.
    public static String last(Shard shard) {
        return of(new Position(shard.closed(), RANKS - 1));
    }

    /// Parses a sequence number; empty if it is invalid.
    public static Optional<Position> position(String number) {
        if (!number.chars().allMatch(digit -> digit >= '0' && digit <= '9')) {
            return Optional.empty();
        }
        BigInteger[] parts = new BigInteger(number).divideAndRemainder(RANKS_BIG);
        return parts[0].bitLength() > Long.SIZE
                ? Optional.empty()
                : Optional.of(new Position(parts[0].longValue(), parts[1].intValue()));
    }
}
