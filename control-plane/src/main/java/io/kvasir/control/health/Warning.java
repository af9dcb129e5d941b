package io.kvasir.control.health;

import io.kvasir.proto.HealthReports;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.proto.v1.HealthReport;
import java.util.Locale;

/// The health problems that are reported without changing the verdict. A rolling change causes them
/// for a while, and a script that waits for a healthy cluster before its next step must not be
/// blocked by them.
public enum Warning {
    ROUTER_DOWN("start it; if it is gone for good, this warning ends after an hour"),
    USERS_DIFFER(
            "give every router and control plane the same users file; until then, a removed key may still work"),
    SETTINGS_DIFFER("give them the same value, and restart them one at a time"),
    CONFIG_PENDING(
            "if this lasts, see the server's log; until then, a removed key may still work there"),
    CERTIFICATE_EXPIRING(
            "replace the file with a renewed one; servers reload it without a restart"),
    INSECURE("secure the cluster as docs/TLS.md says, and then remove the setting insecure"),
    FILE_REJECTED("correct the file that the server's log names, before the server restarts");

    private final String nextStep;

    Warning(String nextStep) {
        this.nextStep = nextStep;
    }

    public String code() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    HealthProblem problem(String reason) {
        return HealthReports.degraded(code(), "warning: " + reason, nextStep).toBuilder()
                .setVerdict(HealthReport.Verdict.HEALTHY)
                .build();
    }
}
