package io.kvasir.machine;

import io.kvasir.access.policy.Account;
import io.kvasir.router.app.Router;
import io.kvasir.runtime.config.ClusterSetting;
import io.kvasir.runtime.settings.Settings;
import java.io.IOException;
import java.io.UncheckedIOException;

/// The region and account of a machine's ARNs, from its data directory.
public final class MachineAccount {
    private MachineAccount() {}

    /// Prefers the cluster's settings to the machine's own, as its router does when it starts.
    public static Account of(MachineDirectory directory) {
        try {
            Settings settings =
                    MachineSettings.stored(directory)
                            .router(directory.self().getId())
                            .overriddenBy(
                                    Router.storedSettings(directory.file(MachineDirectory.MAP)));
            return new Account(
                    ClusterSetting.DYNAMODB_REGION.text(settings, Account.DEFAULT.region()),
                    ClusterSetting.DYNAMODB_ACCOUNT.text(settings, Account.DEFAULT.id()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
