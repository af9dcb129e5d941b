package io.kvasir.router.dynamodb.operation;

import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableChange;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.json.Structure;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The customer-managed KMS key that a lenient endpoint echoes. It encrypts nothing, so it is not a
/// table setting: it is kept in a tag with the prefix that AWS reserves.
public final class CustomerKey {
    public static final String TAG = "aws:dynamodb:kms-key";

    private static final String MANAGED_KEY = "alias/aws/dynamodb";
    private static final int CHARS_MAX = 256;

    private CustomerKey() {}

    /// Returns the key of a request's `SSESpecification`, unless it is the AWS-managed one.
    public static Optional<String> of(Structure request) {
        return Optional.ofNullable(request.structure("SSESpecification"))
                .map(encryption -> encryption.text("KMSMasterKeyId", MANAGED_KEY))
                .filter(key -> !key.endsWith(MANAGED_KEY));
    }

    /// Stores the request's key, or removes the present one.
    public static void store(Structure request, TableChange.Builder change) {
        Optional<String> key = of(request);
        if (key.isEmpty()) {
            change.removeTags(List.of(TAG));
        } else if (key.get().length() <= CHARS_MAX) {
            change.putTags(Map.of(TAG, key.get()));
        } else {
            throw DynamoDbException.validation(
                    "KMSMasterKeyId has %d characters; the limit is %d"
                            .formatted(key.get().length(), CHARS_MAX));
        }
    }

    /// Returns the ARN of a table's key, or of the AWS-managed key if it has none.
    public static String arn(Table table, TableArn here) {
        String key = table.settings().tags().getOrDefault(TAG, MANAGED_KEY);
        String resource = key.startsWith("alias/") ? key : "key/" + key;
        return key.startsWith("arn:")
                ? key
                : "arn:aws:kms:" + here.region() + ":" + here.account() + ":" + resource;
    }
}
