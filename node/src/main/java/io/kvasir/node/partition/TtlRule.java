package io.kvasir.node.partition;

import io.kvasir.model.Bytes;
import io.kvasir.model.Limits;
import io.kvasir.model.item.Decimal;
import io.kvasir.proto.AttributeFinder;
import java.math.RoundingMode;
import java.util.Optional;
import java.util.OptionalLong;

/// A table's TTL configuration.
///
/// @param attribute the attribute that holds the expiry time, in seconds since 1970
/// @param since the version of the table rules that introduced this rule
/// @param returnsExpired whether expired items are returned until they are deleted
/// @param walk the global key at which the backfill of the expiry index resumes; empty if it is
///   complete
public record TtlRule(Bytes attribute, long since, boolean returnsExpired, Optional<Bytes> walk) {

    /// Creates a rule that is used only to filter reads.
    public static TtlRule by(String attribute) {
        return new TtlRule(Bytes.utf8(attribute), 0, false, Optional.empty());
    }

    /// Returns an item's expiry time in seconds since 1970, or empty if it never expires.
    ///
    /// @param attributes a serialized `kvasir.v1.Item`
    public OptionalLong expiresAt(Bytes attributes, long nowSeconds) {
        Optional<Decimal> number = AttributeFinder.number(attributes, attribute);
        if (number.isEmpty()
                || number.get().compareTo(Decimal.of(nowSeconds - Limits.TTL_PAST_SECONDS_MAX)) < 0
                || number.get().compareTo(Decimal.of(TtlSweep.SECONDS_MAX)) > 0) {
            return OptionalLong.empty();
        }
        return OptionalLong.of(
                number.get().value().setScale(0, RoundingMode.CEILING).longValueExact());
    }

    /// @param nowSeconds 0 if the time is unknown, in which case nothing has expired
    public boolean isExpired(Bytes attributes, long nowSeconds) {
        if (nowSeconds == 0) {
            return false;
        }
        OptionalLong at = expiresAt(attributes, nowSeconds);
        return at.isPresent() && at.getAsLong() <= nowSeconds;
    }

    public TtlRule walkedTo(Optional<Bytes> next) {
        return new TtlRule(attribute, since, returnsExpired, next);
    }

    public TtlRule fromTheStart() {
        return walkedTo(Optional.of(Bytes.EMPTY));
    }
}
