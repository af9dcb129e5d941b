package io.kvasir.chaos.workload;

import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.proto.v1.DescribeLoadRequest;
import io.kvasir.proto.v1.LoadDimension;
import io.kvasir.proto.v1.LoadReport;
import io.kvasir.proto.v1.LoadRow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// A watcher of the load, as `kvasir top` is. Faults may leave routers out of a report, but its
/// rows never exceed its total, and have no keys that it has not asked for.
record LoadClient(KvasirClient client, Recorder recorder) implements ClientStep {
    private static final String CHECKER = "top";
    private static final Duration PAUSE = Duration.ofSeconds(5);
    private static final DescribeLoadRequest REQUEST =
            DescribeLoadRequest.newBuilder()
                    .addBy(LoadDimension.BY_USER)
                    .addBy(LoadDimension.BY_TABLE)
                    .setDurationMs(1000)
                    .build();

    /// The items of a batch count as fractions of a request.
    private static final double ROUNDING = 0.001;

    LoadClient {
        recorder.compared(CHECKER, 0, List.of());
    }

    @Override
    public void run() throws InterruptedException {
        try {
            LoadReport report = client.admin().load(REQUEST);
            recorder.compared(CHECKER, report.getRowsCount(), faults(report));
        } catch (KvasirException e) {
            recorder.failed(CHECKER, e.code(), e.reason());
        }
        Thread.sleep(PAUSE);
    }

    private static List<String> faults(LoadReport report) {
        List<String> faults = new ArrayList<>();
        List<LoadRow> rows = report.getRowsList();
        double sum = rows.stream().mapToDouble(row -> row.getFigures().getRequests()).sum();
        if (sum > report.getTotal().getRequests() + ROUNDING) {
            faults.add(
                    "the rows have %s requests, of %s"
                            .formatted(sum, report.getTotal().getRequests()));
        }
        if (rows.stream().anyMatch(row -> !row.getKeyPrefix().isEmpty())) {
            faults.add("a report by user and table has a key");
        }
        return faults;
    }
}
