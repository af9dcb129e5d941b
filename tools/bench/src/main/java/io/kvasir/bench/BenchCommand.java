package io.kvasir.bench;

import io.kvasir.bench.compare.BackfillCommand;
import io.kvasir.bench.compare.BackupBenchmark;
import io.kvasir.bench.compare.CompareCommand;
import io.kvasir.bench.compare.CrashBenchmark;
import io.kvasir.bench.compare.GrowthCommand;
import io.kvasir.bench.compare.HotKeyCommand;
import io.kvasir.bench.compare.LatencyCommand;
import io.kvasir.bench.compare.NeighboursCommand;
import io.kvasir.bench.compare.OverloadCommand;
import io.kvasir.bench.compare.QueueBenchmark;
import io.kvasir.bench.compare.RecoveryBenchmark;
import io.kvasir.bench.compare.ReplicationBenchmark;
import io.kvasir.bench.compare.RunCommand;
import io.kvasir.bench.compare.ScaleBenchmark;
import io.kvasir.bench.compare.TablesBenchmark;
import io.kvasir.bench.compare.TtlCommand;
import io.kvasir.bench.compare.VectorBenchmark;
import io.kvasir.bench.cost.CostCommand;
import io.kvasir.bench.counts.CountsCommand;
import picocli.CommandLine.Command;

/// The `kvasir bench` command, which groups the benchmark subcommands.
@Command(
        name = "bench",
        description = "Benchmarks Kvasir and other stores on the same machine.",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            LatencyCommand.class,
            CompareCommand.class,
            CountsCommand.class,
            RunCommand.class,
            GrowthCommand.class,
            TablesBenchmark.class,
            ScaleBenchmark.class,
            OverloadCommand.class,
            NeighboursCommand.class,
            HotKeyCommand.class,
            QueueBenchmark.class,
            CostCommand.class,
            CrashBenchmark.class,
            TtlCommand.class,
            BackfillCommand.class,
            BackupBenchmark.class,
            RecoveryBenchmark.class,
            ReplicationBenchmark.class,
            VectorBenchmark.class,
            EchoServerCommand.class
        })
public final class BenchCommand {}
