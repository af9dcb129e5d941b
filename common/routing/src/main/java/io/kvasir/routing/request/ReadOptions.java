package io.kvasir.routing.request;

import io.kvasir.routing.limit.Allowance;
import io.kvasir.routing.session.SessionToken;

/// The options of a read. The result reflects at least what `session` has read or written.
///
/// @param withExpired include TTL-expired items that are not deleted yet, regardless of the table's
///   setting
/// @param expiryAttribute the TTL attribute for entries of a global index; empty for none
/// @param allowance the memory for the items; the routing core sets it from the caller
public record ReadOptions(
        Consistency consistency,
        SessionToken session,
        boolean withExpired,
        String expiryAttribute,
        Allowance allowance) {
    public static final ReadOptions EVENTUAL =
            new ReadOptions(
                    Consistency.EVENTUAL, SessionToken.NONE, false, "", Allowance.UNLIMITED);
    public static final ReadOptions STRONG =
            new ReadOptions(Consistency.STRONG, SessionToken.NONE, false, "", Allowance.UNLIMITED);

    public static ReadOptions of(Consistency consistency) {
        return consistency == Consistency.STRONG ? STRONG : EVENTUAL;
    }

    public ReadOptions withSession(SessionToken token) {
        return token.isEmpty() && session.isEmpty()
                ? this
                : new ReadOptions(consistency, token, withExpired, expiryAttribute, allowance);
    }

    public ReadOptions withExpired(boolean wanted) {
        return wanted == withExpired
                ? this
                : new ReadOptions(consistency, session, wanted, expiryAttribute, allowance);
    }

    public ReadOptions withExpiryAttribute(String attribute) {
        return new ReadOptions(consistency, session, withExpired, attribute, allowance);
    }

    public ReadOptions withAllowance(Allowance other) {
        return new ReadOptions(consistency, session, withExpired, expiryAttribute, other);
    }

    /// The same options with strong consistency.
    public ReadOptions strong() {
        return new ReadOptions(
                Consistency.STRONG, SessionToken.NONE, withExpired, expiryAttribute, allowance);
    }
}
