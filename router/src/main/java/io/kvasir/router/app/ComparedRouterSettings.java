package io.kvasir.router.app;

import com.google.common.hash.Hashing;
import io.kvasir.jobs.schedule.Schedule;
import io.kvasir.runtime.diagnostics.InspectionService;
import io.kvasir.runtime.diagnostics.ProcessRecord;
import java.util.Set;
import java.util.TreeSet;

/// The settings that should be equal on all routers, because clients would notice a difference.
final class ComparedRouterSettings {
    private ComparedRouterSettings() {}

    /// @param regions the names in the file `regions`
    /// @param keyIds those in the file `dynamodb-credentials`
    static void report(
            InspectionService own, RouterConfig config, Set<String> regions, Set<String> keyIds) {
        DynamoDbConfig dynamodb = config.dynamodb();
        Set<String> shared = new TreeSet<>(keyIds);
        // Under `kvasir start`, each machine has an `owner-` key of its own, so those rightly
        // differ.
        shared.removeIf(
                id -> id.startsWith("owner-") && config.security().overridable().isPresent());
        own.share(
                        "archives",
                        config.jobs().archives().stream()
                                .map(ComparedRouterSettings::archive)
                                .toList())
                .share("audit", config.security().audit())
                .share(
                        "backup-schedule",
                        config.jobs().backupSchedule().map(Schedule::toString).orElse(Schedule.OFF))
                .share("dynamodb-account", dynamodb.account())
                .share(
                        "dynamodb-credentials",
                        Hashing.sha256().hashUnencodedChars(shared.toString()))
                .share("dynamodb-region", dynamodb.region())
                .share("encrypted-volumes", config.security().encryptedVolumes())
                .share("regions", new TreeSet<>(regions))
                .share("strict-arns", dynamodb.strictArns())
                .share("strong-index-reads", config.strongIndexReads())
                .share("users", config.security().hasUsers());
    }

    /// The name and store of a valid archive, and whether it is encrypted. The other options may
    /// depend on the machine.
    static String archive(String setting) {
        String[] parts = setting.split("\\?", 2);
        Set<String> options = new TreeSet<>();
        for (String option : (parts.length == 2 ? parts[1] : "").split("&", -1)) {
            if (option.startsWith("key-file=")) {
                options.add("encrypted");
            } else if (option.startsWith("endpoint=") || option.startsWith("region=")) {
                options.add(ProcessRecord.redacted(option));
            }
        }
        return parts[0] + options;
    }
}
