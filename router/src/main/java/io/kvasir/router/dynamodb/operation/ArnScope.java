package io.kvasir.router.dynamodb.operation;

import io.kvasir.jobs.region.GlobalTables;
import io.kvasir.model.error.ErrorText;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.router.dynamodb.error.DynamoDbErrorType;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.routing.TableAdmin;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The check of the region and account in a request's ARNs. Operations use only an ARN's table
/// name, so without it they would act on a table that the caller did not name.
///
/// @param linked the other regions of the `regions` setting
/// @param stretched the regions of a stretched cluster, whose ARNs all name the same tables
/// @param isStrict whether unknown regions and other accounts are rejected instead of ignored
public record ArnScope(
        TableArn here,
        Set<String> linked,
        Supplier<Collection<String>> stretched,
        boolean isStrict) {
    private static final Pattern ARN =
            Pattern.compile("arn:[^:]*:[^:]*:([^:]*):([^:]*):table/([\\w.-]{3,255})(/.*)?");

    /// The operations on the settings that each region of a strongly consistent table has for
    /// itself.
    private static final Set<String> REGIONAL =
            Set.of("UpdateTable", "UpdateContinuousBackups", "DescribeContinuousBackups");

    /// Checks the ARNs of tables, and of their streams, backups and jobs.
    ///
    /// @param region the region that will execute the request
    /// @throws DynamoDbException if one of them is out of scope
    void require(Structure request, String region, Call call, TableAdmin tables) {
        request.forEachText((member, text) -> {
            if (text.startsWith("arn:") && namesResource(member)) {
                require(text, region, call, tables);
            }
        });
    }

    private static boolean namesResource(String member) {
        return member.endsWith("TableName")
                || member.equals("RequestItems")
                || (member.endsWith("Arn") && !member.equals("GlobalTableSourceArn"));
    }

    void require(String arn, String region, Call call, TableAdmin tables) {
        Matcher parts = ARN.matcher(arn);
        if (!parts.matches()) {
            if (isStrict && arn.contains(":table/")) {
                throw DynamoDbException.validation(
                        "Invalid TableArn: " + ErrorText.value(arn) + " is not the ARN of a table");
            }
            return;
        }
        String named = parts.group(1);
        if (!named.equals(region)
                && !isAccepted(named, call, tables.cached(new TableName(parts.group(3))))) {
            throw DynamoDbException.validation(
                    "1 validation error detected: Invalid AWS region in '" + arn + "'");
        }
        if (isStrict && !parts.group(2).equals(here.account())) {
            throw DynamoDbException.of(
                    DynamoDbErrorType.ACCESS_DENIED,
                    "Access is denied: " + arn + " is not in account " + here.account());
        }
    }

    /// Whether a request may name a region that does not execute it.
    private boolean isAccepted(String region, Call call, Optional<Table> table) {
        if (call.operation().equals("RestoreTableFromBackup")) {
            // A backup's id is unique, and regions can share an archive.
            return true;
        }
        boolean isForeign = isStrict && !stretched.get().contains(region);
        if (table.stream()
                .flatMap(each -> each.managed().strongReplicas().stream())
                .anyMatch(replica -> replica.region().equals(region))) {
            // One cluster serves all these regions. The signature selects whose settings a call is
            // about.
            return region.equals(call.region().get())
                    || !(isForeign || REGIONAL.contains(call.operation()));
        }
        return !isForeign
                && !region.equals(here.region())
                && !linked.contains(region)
                && table.flatMap(each -> GlobalTables.route(each, region)).isEmpty();
    }
}
