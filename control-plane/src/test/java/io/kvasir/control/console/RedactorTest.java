package io.kvasir.control.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.kvasir.proto.HealthReports;
import io.kvasir.proto.internal.v1.RouterReport;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.proto.v1.HealthReport;
import io.kvasir.proto.v1.ListBackupsResponse;
import io.kvasir.proto.v1.ListBulkOperationsResponse;
import io.kvasir.proto.v1.ListRecoverableTablesResponse;
import io.kvasir.proto.v1.ScheduleStatus;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class RedactorTest {
    private final Redactor redactor = new Redactor(TableFilter.only(List.of("Music")));

    @Test
    void healthKeepsItsVerdictAndItsMachines() {
        HealthProblem noLeader = HealthReports.noLeader(List.of("p1"), List.of("Pay", "Music"));
        HealthProblem unforeseen =
                HealthReports.degraded("new-code", "cannot write /Pay/1", "restore Pay");
        HealthReport.Builder report = HealthReports.of(List.of(noLeader, unforeseen)).toBuilder();
        report.addProblemsBuilder()
                .setVerdict(HealthReport.Verdict.HEALTHY)
                .setCode("recovery-off")
                .setReason("it is off for table Pay");
        report.getSummaryBuilder()
                .addProblems(
                        HealthReports.unavailable(
                                "machine-down",
                                "m2 is down; meanwhile: " + noLeader.getReason(),
                                "start m2"))
                .addProblems(unforeseen);

        HealthReport shown = redactor.health(report.build());

        assertThat(shown.getVerdict()).isEqualTo(HealthReport.Verdict.UNAVAILABLE);
        assertThat(shown.getSummary().getProblemsList())
                .extracting(HealthProblem::getReason)
                .containsExactly(
                        "m2 is down; meanwhile: the cluster reports `no-leader`",
                        "the cluster reports `new-code`");
        assertThat(shown.toString()).contains("start m2").doesNotContain("Pay", "recovery-off");
        assertThat(new Redactor(TableFilter.ALL).health(report.build())).isEqualTo(report.build());
    }

    @Test
    void aRouterReportsOnlyVisibleTables() throws IOException {
        RouterReport report =
                TextFormat.parse(
                        """
                        jobs { table: "Pay" } jobs { table: "Music" } jobs { id: "of an unknown table" }
                        problems { verdict: DEGRADED code: "archiving-stalled" reason: "table Pay" }
                        slow_requests { table: "Music,Pay" } slow_requests { table: "Pay/index" }
                        slow_requests { table: "Music/index" }
                        """,
                        RouterReport.class);

        assertThat(redactor.router(report, _ -> true).toString())
                .contains("\"Music\"", "Music/index")
                .doesNotContain("Pay", "unknown");
    }

    @Test
    void listingsOmitHiddenTables() throws IOException {
        for (Message listing :
                List.of(
                        TextFormat.parse(
                                "backups { table { name: 'Pay' } } backups { table { name: 'Music' } }",
                                ListBackupsResponse.class),
                        TextFormat.parse(
                                "tables { table: 'Pay' } tables { table: 'Music' } tables_without_recovery: 'Pay2'",
                                ListRecoverableTablesResponse.class),
                        TextFormat.parse(
                                "operations { table: 'Pay' } operations { table: 'Music' }",
                                ListBulkOperationsResponse.class))) {
            assertThat(redactor.response(listing).toString())
                    .contains("Music")
                    .doesNotContain("Pay");
        }
        assertThatThrownBy(() -> redactor.response(ScheduleStatus.getDefaultInstance()))
                .hasMessageContaining("all tables");
    }
}
