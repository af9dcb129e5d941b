package io.kvasir.partiql;

import com.dynatrace.hash4j.hashing.HashStream64;
import com.dynatrace.hash4j.hashing.Hashing;
import com.google.protobuf.ByteString;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.proto.Fingerprint;
import io.kvasir.proto.ItemCodec;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/// The position at which a SELECT resumes.
///
/// @param read the index of the current read in the statement's plan
/// @param after the last key evaluated in that read; empty to start at its beginning
public record SelectCursor(int read, Optional<Item> after) {
    public static final SelectCursor START = new SelectCursor(0, Optional.empty());

    private static final byte VERSION = 1;
    private static final int HEAD_BYTES = 1 + Integer.BYTES + Integer.BYTES;

    /// Encodes the cursor as a `NextToken`.
    ///
    /// @param fingerprint the fingerprint of its statement
    public String token(int fingerprint) {
        byte[] key =
                after.map(item -> ItemCodec.toBytes(item).toByteArray())
                        .orElseGet(() -> new byte[0]);
        ByteBuffer bytes =
                ByteBuffer.allocate(HEAD_BYTES + key.length)
                        .put(VERSION)
                        .putInt(fingerprint)
                        .putInt(read)
                        .put(key);
        return Base64.getEncoder().encodeToString(bytes.array());
    }

    /// @throws InvalidArgumentException if the token does not belong to this statement
    public static SelectCursor ofToken(String token, int fingerprint) {
        ByteBuffer bytes = decoded(token);
        if (bytes.remaining() < HEAD_BYTES || bytes.get() != VERSION) {
            throw new InvalidArgumentException("Invalid NextToken");
        }
        if (bytes.getInt() != fingerprint) {
            throw new InvalidArgumentException("NextToken does not match request");
        }
        int read = bytes.getInt();
        if (read < 0) {
            throw new InvalidArgumentException("Invalid NextToken");
        }
        return new SelectCursor(
                read,
                bytes.hasRemaining()
                        ? Optional.of(ItemCodec.fromBytes(ByteString.copyFrom(bytes)))
                        : Optional.empty());
    }

    private static ByteBuffer decoded(String token) {
        try {
            return ByteBuffer.wrap(
                    Base64.getDecoder().decode(token.getBytes(StandardCharsets.UTF_8)));
        } catch (IllegalArgumentException e) {
            throw new InvalidArgumentException("Invalid NextToken");
        }
    }

    /// A hash of a statement and its plan, so that a token is not accepted for another.
    ///
    /// @param reads the number of reads in the plan; older releases had one plan per statement,
    ///   whose fingerprint is still that of a single read
    static int fingerprint(String text, List<AttributeValue> parameters, int reads) {
        HashStream64 sum = Hashing.xxh3_64().hashStream().putString(text);
        if (reads > 1) {
            sum.putInt(reads);
        }
        for (AttributeValue parameter : parameters) {
            sum.putLong(Fingerprint.of(ItemCodec.toWire(parameter)));
        }
        return (int) sum.getAsLong();
    }
}
