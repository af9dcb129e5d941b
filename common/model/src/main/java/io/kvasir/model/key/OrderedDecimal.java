package io.kvasir.model.key;

import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.Decimal;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Arrays;

/// An order-preserving binary encoding of decimals: a sign byte, the biased base-100 exponent, then
/// digit pairs, each plus one so that no byte is zero. Negative numbers are complemented and
/// terminated with FF, so that of two with a common prefix the longer sorts first.
public final class OrderedDecimal {
    private static final byte NEGATIVE = 0x01;
    private static final byte ZERO = 0x02;
    private static final byte POSITIVE = 0x03;
    private static final int EXPONENT_BIAS = 128;
    private static final byte NEGATIVE_END = (byte) 0xFF;

    private OrderedDecimal() {}

    public static byte[] encode(Decimal decimal) {
        BigDecimal value = decimal.value();
        if (value.signum() == 0) {
            return new byte[] {ZERO};
        }
        boolean negative = value.signum() < 0;
        String digits = value.scaleByPowerOfTen(value.scale()).abs().toPlainString();
        // An even exponent means that the first pair holds one digit: 5.2 is 05.20.
        int skipped = Math.floorMod(value.precision() - value.scale(), 2);
        // The last pair is never zero, because a Decimal has no trailing zeros.
        int end = 2 + (skipped + digits.length() + 1) / 2;
        byte[] encoded = new byte[end + (negative ? 1 : 0)];
        encoded[0] = negative ? NEGATIVE : POSITIVE;
        encoded[1] = (byte) (pairExponent(value) + EXPONENT_BIAS);
        Arrays.fill(encoded, 2, end, (byte) 1);
        for (int i = 0; i < digits.length(); i++) {
            int place = skipped + i;
            encoded[2 + place / 2] += (byte) ((digits.charAt(i) - '0') * (place % 2 == 0 ? 10 : 1));
        }
        if (negative) {
            for (int i = 1; i < end; i++) {
                encoded[i] = (byte) ~encoded[i];
            }
            encoded[end] = NEGATIVE_END;
        }
        return encoded;
    }

    /// @throws InvalidArgumentException if the bytes are not a valid encoding
    public static Decimal decode(byte[] encoded) {
        if (encoded.length == 1 && encoded[0] == ZERO) {
            return Decimal.ZERO;
        }
        boolean negative = encoded.length > 0 && encoded[0] == NEGATIVE;
        int end = encoded.length - (negative ? 1 : 0);
        if (end < 3 || (!negative && encoded[0] != POSITIVE)) {
            throw new InvalidArgumentException(
                    "Not an encoded number: " + encoded.length + " bytes");
        }
        int flip = negative ? 0xFF : 0;
        int exponent = ((encoded[1] & 0xFF) ^ flip) - EXPONENT_BIAS;
        BigInteger unscaled = BigInteger.ZERO;
        for (int i = 2; i < end; i++) {
            int pair = ((encoded[i] & 0xFF) ^ flip) - 1;
            if (pair < 0 || pair > 99) {
                throw new InvalidArgumentException(
                        "Not an encoded number: byte " + i + " does not encode two decimal digits");
            }
            unscaled = unscaled.multiply(BigInteger.valueOf(100)).add(BigInteger.valueOf(pair));
        }
        int scale = 2 * (end - 2) - 2 * (exponent + 1);
        BigDecimal magnitude = new BigDecimal(unscaled, scale);
        return new Decimal(negative ? magnitude.negate() : magnitude);
    }

    /// Returns the base-100 exponent of the first digit pair.
    private static int pairExponent(BigDecimal value) {
        return Math.floorDiv(value.precision() - value.scale() - 1, 2);
    }
}
