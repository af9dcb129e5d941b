package io.kvasir.model.error;

/// The error codes of failed requests. Their numbers are part of the protocol and never change
/// meaning.
public enum ErrorCode {
    INVALID_ARGUMENT(1, Effect.NONE),
    TABLE_NOT_FOUND(2, Effect.NONE),
    TABLE_ALREADY_EXISTS(3, Effect.NONE),
    /// The table is being created, updated or deleted.
    TABLE_IN_USE(4, Effect.NONE),
    CONDITION_FAILED(5, Effect.NONE),
    ITEM_TOO_LARGE(6, Effect.NONE),
    THROTTLED(7, Effect.NONE),
    LIMIT_EXCEEDED(8, Effect.NONE),
    /// The client request token was already used for a different request.
    TOKEN_MISMATCH(9, Effect.NONE),
    TRANSACTION_CANCELED(10, Effect.NONE),
    TRANSACTION_CONFLICT(11, Effect.NONE),
    TRANSACTION_IN_PROGRESS(12, Effect.UNKNOWN),
    /// The replica is not the partition's leader. The error carries a leader hint.
    NOT_LEADER(13, Effect.NONE),
    /// The replica does not hold the key under that epoch. The error carries the partitions it
    /// knows.
    WRONG_PARTITION(14, Effect.NONE),
    /// The replica cannot meet the staleness bound or the session token in time.
    NOT_CAUGHT_UP(15, Effect.NONE),
    /// The request had no effect and may be retried.
    REJECTED(16, Effect.NONE),
    /// The write may have taken effect, or still may.
    OUTCOME_UNKNOWN(17, Effect.UNKNOWN),
    /// No replica that could serve the request was reachable in time. The request had no effect.
    UNAVAILABLE(18, Effect.NONE),
    /// The caller's deadline passed before the request had any effect.
    DEADLINE_EXCEEDED(19, Effect.NONE),
    UNAUTHENTICATED(20, Effect.NONE),
    PERMISSION_DENIED(21, Effect.NONE),
    UNSUPPORTED(22, Effect.NONE),
    OPERATION_NOT_FOUND(23, Effect.NONE),
    INTERNAL(24, Effect.UNKNOWN),
    /// The message names a step that must come first. Retries fail until it is done.
    PRECONDITION_FAILED(25, Effect.NONE),
    /// The requested stream position is older than the retention period.
    TRIMMED(26, Effect.NONE),
    BACKUP_NOT_FOUND(27, Effect.NONE),
    /// The backup is being created or restored.
    BACKUP_IN_USE(28, Effect.NONE),
    /// No archive is configured, or the table has no point-in-time recovery.
    RECOVERY_UNAVAILABLE(29, Effect.NONE),
    /// The table cannot be restored to the requested time.
    INVALID_RESTORE_TIME(30, Effect.NONE);

    /// The effect that a request with this error may have had.
    public enum Effect {
        NONE,
        UNKNOWN
    }

    private static final ErrorCode[] BY_NUMBER = new ErrorCode[64];

    static {
        for (ErrorCode code : values()) {
            BY_NUMBER[code.number] = code;
        }
    }

    private final int number;
    private final Effect effect;

    ErrorCode(int number, Effect effect) {
        this.number = number;
        this.effect = effect;
    }

    public int number() {
        return number;
    }

    public Effect effect() {
        return effect;
    }

    /// Returns the code with this number. An unknown number, as from a newer version, maps to
    /// `INTERNAL`, whose unknown effect is the safe assumption.
    public static ErrorCode of(int number) {
        ErrorCode known = number >= 0 && number < BY_NUMBER.length ? BY_NUMBER[number] : null;
        return known == null ? INTERNAL : known;
    }
}
