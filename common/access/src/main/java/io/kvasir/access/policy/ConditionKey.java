package io.kvasir.access.policy;

import io.kvasir.model.error.InvalidArgumentException;

/// The condition keys that policies can use. The name of a tag key is followed by that of a tag.
public enum ConditionKey {
    LEADING_KEYS("dynamodb:LeadingKeys", Type.STRINGS),
    ATTRIBUTES("dynamodb:Attributes", Type.STRINGS),
    SELECT("dynamodb:Select", Type.STRING),
    RETURN_VALUES("dynamodb:ReturnValues", Type.STRING),
    RETURN_CONSUMED_CAPACITY("dynamodb:ReturnConsumedCapacity", Type.STRING),
    ENCLOSING_OPERATION("dynamodb:EnclosingOperation", Type.STRING),
    FULL_TABLE_SCAN("dynamodb:FullTableScan", Type.BOOLEAN),
    SOURCE_IP("aws:SourceIp", Type.ADDRESS),
    SECURE_TRANSPORT("aws:SecureTransport", Type.BOOLEAN),
    TAG_KEYS("aws:TagKeys", Type.STRINGS),
    REQUEST_TAG("aws:RequestTag/", Type.STRING),
    RESOURCE_TAG("aws:ResourceTag/", Type.STRING),
    PRINCIPAL_TAG("aws:PrincipalTag/", Type.STRING),
    USERNAME("aws:username", Type.STRING),
    PRINCIPAL_ARN("aws:PrincipalArn", Type.STRING),
    PRINCIPAL_ACCOUNT("aws:PrincipalAccount", Type.STRING),
    RESOURCE_ACCOUNT("aws:ResourceAccount", Type.STRING),
    REQUESTED_REGION("aws:RequestedRegion", Type.STRING),
    CURRENT_TIME("aws:CurrentTime", Type.DATE),
    VIA_AWS_SERVICE("aws:ViaAWSService", Type.BOOLEAN),
    PRINCIPAL_IS_AWS_SERVICE("aws:PrincipalIsAWSService", Type.BOOLEAN),
    // Earlier releases stored conditions on the next four keys unchecked, so any operator must
    // load.
    EPOCH_TIME("aws:EpochTime", Type.ANY),
    PRINCIPAL_TYPE("aws:PrincipalType", Type.ANY),
    USER_ID("aws:userid", Type.ANY),
    USER_AGENT("aws:UserAgent", Type.ANY),
    /// An issuer's subject, or a key that Kvasir does not know and that is therefore always absent.
    OTHER("", Type.ANY);

    private static final String LEADING_KEYS_ALIAS = "dynamodb:FirstPartitionKeyValues";

    enum Type {
        STRING,
        STRINGS,
        BOOLEAN,
        ADDRESS,
        DATE,
        ANY
    }

    private final String iamName;
    private final Type type;

    ConditionKey(String iamName, Type type) {
        this.iamName = iamName;
        this.type = type;
    }

    /// Looks a key up, ignoring case.
    ///
    /// @throws InvalidArgumentException if it is malformed
    public static ConditionKey named(String name) {
        if (name.indexOf(':') < 1) {
            throw new InvalidArgumentException("condition key '" + name + "' must be SERVICE:NAME");
        }
        if (name.equalsIgnoreCase(LEADING_KEYS_ALIAS)) {
            return LEADING_KEYS;
        }
        for (ConditionKey key : values()) {
            int length = key.iamName.length();
            if (name.regionMatches(true, 0, key.iamName, 0, length)
                    && key.iamName.endsWith("/") == (name.length() > length)) {
                return key;
            }
        }
        return OTHER;
    }

    /// Whether two requests of one caller can have different values, although the action, the
    /// resource and its tags are the same.
    boolean variesByRequest() {
        return switch (this) {
            case LEADING_KEYS,
                    ATTRIBUTES,
                    SELECT,
                    RETURN_VALUES,
                    RETURN_CONSUMED_CAPACITY,
                    ENCLOSING_OPERATION,
                    FULL_TABLE_SCAN,
                    SOURCE_IP,
                    SECURE_TRANSPORT,
                    TAG_KEYS,
                    REQUEST_TAG,
                    CURRENT_TIME,
                    EPOCH_TIME,
                    USER_AGENT ->
                    true;
            case RESOURCE_TAG,
                    PRINCIPAL_TAG,
                    USERNAME,
                    PRINCIPAL_ARN,
                    PRINCIPAL_ACCOUNT,
                    RESOURCE_ACCOUNT,
                    REQUESTED_REGION,
                    VIA_AWS_SERVICE,
                    PRINCIPAL_IS_AWS_SERVICE,
                    PRINCIPAL_TYPE,
                    USER_ID,
                    OTHER ->
                    false;
        };
    }

    public String iamName() {
        return iamName;
    }

    Type type() {
        return type;
    }
}
