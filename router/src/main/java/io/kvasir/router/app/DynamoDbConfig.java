package io.kvasir.router.app;

import io.kvasir.router.dynamodb.operation.Emulation;
import io.kvasir.router.dynamodb.operation.TableArn;
import io.kvasir.runtime.config.ClusterSetting;
import io.kvasir.runtime.settings.Settings;
import java.nio.file.Path;
import java.util.Optional;

/// The settings of the DynamoDB endpoint.
///
/// @param region the region in table ARNs; clients may sign for any region
/// @param account the twelve-digit account in table ARNs
/// @param credentials a file with one access key id and secret per line; if absent, any credentials
///   are accepted
/// @param strictArns whether ARNs of unknown regions and other accounts are rejected
public record DynamoDbConfig(
        String region,
        String account,
        Optional<Path> credentials,
        Emulation emulation,
        boolean strictArns) {
    public static final DynamoDbConfig DEFAULT =
            new DynamoDbConfig(
                    TableArn.DEFAULT.region(),
                    TableArn.DEFAULT.account(),
                    Optional.empty(),
                    Emulation.NONE,
                    true);

    static DynamoDbConfig from(Settings settings) {
        String credentials = settings.text("dynamodb-credentials", "");
        boolean isTrial = settings.flag("trial", false);
        return new DynamoDbConfig(
                ClusterSetting.DYNAMODB_REGION.text(settings, DEFAULT.region()),
                ClusterSetting.DYNAMODB_ACCOUNT.text(settings, DEFAULT.account()),
                credentials.isEmpty() ? Optional.empty() : Optional.of(Path.of(credentials)),
                new Emulation(
                        settings.flag("dynamodb-isolate", false),
                        settings.flag("dynamodb-lenient", false),
                        settings.flag("dynamodb-exact-counts", false),
                        isTrial),
                ClusterSetting.STRICT_ARNS.flag(settings, !isTrial));
    }

    TableArn arn() {
        return new TableArn(region, account);
    }
}
