package io.kvasir.chaos.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.chaos.fault.FaultKind;
import io.kvasir.chaos.fault.FaultRecord;
import io.kvasir.chaos.judge.Verdicts;
import io.kvasir.chaos.workload.Recorder;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.checker.Verdict;
import io.kvasir.testkit.history.Action;
import io.kvasir.testkit.history.History;
import io.kvasir.testkit.history.ListTransaction;
import io.kvasir.testkit.history.Operation;
import io.kvasir.testkit.history.Result;
import java.io.IOException;
import java.io.StringWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import org.junit.jupiter.api.Test;

/// Tests of a run's JSON files, byte for byte.
class ReportJsonTest {
    private static final List<FaultRecord> FAULTS =
            List.of(
                    new FaultRecord(
                            FaultKind.KILL_LEADER,
                            "a",
                            2_000_000,
                            5_000_000,
                            "p1",
                            Optional.empty()),
                    new FaultRecord(
                            FaultKind.SPLIT, "p2", 6_000_000, 7_000_000, "", Optional.of("busy")));

    @Test
    void writesTheVerdict() {
        SequencedMap<String, Verdict> verdicts = new LinkedHashMap<>();
        verdicts.put("bank", new Verdict.Holds(3));
        verdicts.put("lists", new Verdict.Undecided("timeout"));
        verdicts.put("registers", new Verdict.Violated("stale read", List.of("put", "get")));
        RunSummary run =
                new RunSummary(
                        "1.0",
                        new Seed(7),
                        "kvasir verify",
                        "local",
                        List.of("streams"),
                        0,
                        9_000_000,
                        new Verdicts(verdicts),
                        List.of(
                                new Recorder.Event(
                                        "grpc", "put", "t", 8_000_000, 1, Recorder.Ending.DONE)),
                        FAULTS,
                        new LinkedHashMap<>(Map.of(FaultKind.MOVE, "no spare node")),
                        4,
                        new LinkedHashMap<>());

        assertThat(VerdictJson.of(run).replaceFirst("\\d{4}-[-\\d]+T[\\d:.]+Z", "TIME"))
                .isEqualTo(
                        """
                        {
                          "passed" : false,
                          "version" : "1.0",
                          "seed" : "0x7",
                          "replay" : "kvasir verify",
                          "backend" : "local",
                          "features" : [ "streams" ],
                          "startedAt" : "TIME",
                          "workloadMs" : 9,
                          "mapLooks" : 4,
                          "checkers" : {
                            "bank" : {
                              "verdict" : "holds",
                              "checked" : 3
                            },
                            "lists" : {
                              "verdict" : "unknown",
                              "reason" : "timeout"
                            },
                            "registers" : {
                              "verdict" : "violated",
                              "reason" : "stale read",
                              "part" : [ "put", "get" ]
                            }
                          },
                          "operations" : 1,
                          "operationsByKind" : {
                            "put" : {
                              "done" : 1,
                              "declined" : 0,
                              "rejected" : 0,
                              "unknown" : 0
                            }
                          },
                          "faults" : {
                            "kill-leader" : {
                              "times" : 1,
                              "longestGapMs" : 6
                            },
                            "split" : {
                              "times" : 1,
                              "longestGapMs" : 2
                            }
                          },
                          "faultsNotRun" : {
                            "move" : "no spare node"
                          },
                          "latencyJudged" : false,
                          "latency" : [ ]
                        }\
                        """);
    }

    @Test
    void writesTheHistoryAndTheFaults() throws IOException {
        History history =
                new History(
                        List.of(
                                new Operation(
                                        1,
                                        2,
                                        "k",
                                        new Action.Put("v"),
                                        3_000,
                                        Operation.OPEN,
                                        new Result.Unknown("lost"))),
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of(
                                new ListTransaction(
                                        2,
                                        3,
                                        List.of(new ListTransaction.Step.Append("k", 5)),
                                        4_000,
                                        6_000,
                                        ListTransaction.Ending.COMMITTED)));
        Recorder recorder = new Recorder();
        recorder.probe(new Recorder.Probe("t", 7_000, 9_000, true));
        StringWriter out = new StringWriter();

        HistoryJson.write(out, 1_000, history, recorder);
        HistoryJson.writeFaults(out, 1_000, FAULTS);

        assertThat(out.toString())
                .isEqualTo(
                        """
                        {"event":"operation","id":1,"client":2,"key":"k","action":"Put[value=v]","from":2,"result":"Unknown[reason=lost]"}
                        {"event":"transaction","id":2,"client":3,"from":3,"to":5,"ending":"COMMITTED","steps":["Append[key=k, value=5]"]}
                        {"event":"probe","from":6,"to":8,"values":["t","true"]}
                        {"fault":"kill-leader","target":"a","from":1999,"to":4999,"detail":"p1"}
                        {"fault":"split","target":"p2","from":5999,"to":6999,"detail":"","failure":"busy"}
                        \
                        """);
    }
}
