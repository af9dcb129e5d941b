package io.kvasir.router.dynamodb.operation;

import io.kvasir.model.error.ErrorText;
import io.kvasir.model.table.TableName;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The parts of the ARN of a table's backup, export or import.
public record ChildArn(TableName table, String id) {
    private static final Pattern FORM =
            Pattern.compile(
                    "arn:aws[a-z-]*:dynamodb:[^:]*:[^:]*:table/([\\w.-]{3,255})/(\\w+)/([\\w-]+)");

    /// @param kind `backup`, `export` or `import`
    /// @throws DynamoDbException ValidationException
    public static ChildArn parse(String kind, String arn) {
        Matcher parts = FORM.matcher(arn);
        if (!parts.matches() || !parts.group(2).equals(kind)) {
            throw DynamoDbException.validation(
                    "Invalid %s ARN '%s'; it must be arn:aws:dynamodb:REGION:ACCOUNT:table/TABLE/%s/ID"
                            .formatted(kind, ErrorText.value(arn), kind));
        }
        return new ChildArn(new TableName(parts.group(1)), parts.group(3));
    }
}
