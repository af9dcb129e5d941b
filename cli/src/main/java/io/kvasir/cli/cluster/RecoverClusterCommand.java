package io.kvasir.cli.cluster;

import io.kvasir.archive.format.BackupStore;
import io.kvasir.archive.format.CorruptArchiveException;
import io.kvasir.archive.format.MapCopies;
import io.kvasir.archive.store.ArchiveLocation;
import io.kvasir.archive.store.Archives;
import io.kvasir.cli.option.Connection;
import io.kvasir.cli.option.Output;
import io.kvasir.cli.table.KeyArgument;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.KvasirClient;
import io.kvasir.model.Plural;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.key.KeySchema;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.v1.CreateTableRequest;
import io.kvasir.proto.v1.MapUpdate;
import io.kvasir.proto.v1.RecoverClusterRequest;
import io.kvasir.proto.v1.RecoverClusterResponse;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The `cluster recover` command, which rebuilds control planes that have lost their state.
@Command(
        name = "recover",
        description = {
            "Rebuild control planes whose disks are lost, from the nodes and a map.",
            "Under `kvasir start`, delete nothing, and run `kvasir machine take-over` on a survivor instead.",
            "With separate servers, first start all control planes with empty data directories. See docs/DISASTER-RECOVERY.md."
        },
        mixinStandardHelpOptions = true)
public final class RecoverClusterCommand implements Callable<Integer> {

    private static final Pattern ADOPTION =
            Pattern.compile("(\\d{1,10})=([^,]+),([^,]+)(?:,([^,]+))?");

    private final Screen screen;

    @Mixin private Connection connection;
    @Mixin private Output output;

    @Option(
            names = "--map",
            paramLabel = "PATH",
            description =
                    "An old control plane's data directory, or a router's map-cache file; repeat it for all that survive (default: the map of the router that is called).")
    private List<Path> paths = new ArrayList<>();

    @Option(
            names = "--archive",
            paramLabel = "LOCATION",
            description =
                    "Use the newest map in this archive: a directory, or a location as in the setting archives.")
    private @Nullable String archive;

    @Option(
            names = "--cluster",
            paramLabel = "ID",
            description = "The cluster, if the archive has maps of several.")
    private @Nullable String cluster;

    @Option(
            names = "--adopt",
            paramLabel = "KEYSPACE=TABLE,KEY[,KEY]",
            description =
                    "Name a table that is newer than the map, such as 1073741824=Orders,id:S,at:N.")
    private List<String> adoptions = new ArrayList<>();

    @Option(names = "--apply", description = "Recover, instead of only showing the plan.")
    private boolean apply;

    @Option(names = "--force", description = "Accept the risks that the plan lists.")
    private boolean force;

    public RecoverClusterCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() throws IOException {
        RecoverClusterRequest.Builder request =
                RecoverClusterRequest.newBuilder().setApply(apply).setForce(force);
        map().ifPresent(request::setMap);
        adoptions.forEach(each -> adopt(each, request));
        RecoverClusterResponse result;
        try (KvasirClient client = connection.open()) {
            result = client.admin().recoverCluster(request.build());
        }
        if (output.isJson()) {
            screen.out().println(MessageJson.of(result));
        } else {
            print(result, screen.escapingControls().out());
        }
        return apply && !result.getRecovered() ? 1 : 0;
    }

    private static void print(RecoverClusterResponse result, PrintStream out) {
        out.printf(
                "cluster %s: %s, %s, %s%n",
                result.getClusterId(),
                Plural.of(result.getNodes(), "node"),
                Plural.of(result.getPartitions(), "partition"),
                Plural.of(result.getTables(), "table"));
        result.getNotesList().forEach(note -> out.println("note: " + note));
        result.getRisksList().forEach(risk -> out.println("risk: " + risk));
        if (result.getRecovered()) {
            out.println(
                    result.getQuorumRisksCount() > 0
                            ? "next: kvasir partition recover --all"
                            : "next: kvasir cluster health --wait 120");
        } else {
            out.println(
                    "nothing was changed; "
                            + (result.getRisksCount() == 0
                                    ? "recover with --apply"
                                    : "remove the risks, or accept them with --apply --force"));
        }
    }

    private Optional<MapUpdate> map() throws IOException {
        if (archive == null ? cluster != null : !paths.isEmpty()) {
            throw new InvalidArgumentException(
                    "pass either --map, or --archive with an optional --cluster");
        }
        if (!paths.isEmpty()) {
            List<MapUpdate> maps = new ArrayList<>();
            for (Path path : paths) {
                maps.add(
                        SurvivingMaps.read(path, text -> screen.err().println("warning: " + text)));
            }
            return Optional.of(SurvivingMaps.merge(maps));
        }
        return archive == null ? Optional.empty() : Optional.of(archived(archive));
    }

    private MapUpdate archived(String location) throws IOException {
        try (Archives opened = Archives.parse(List.of("maps=" + ArchiveLocation.of(location)))) {
            BackupStore store = BackupStore.of(opened.get(""));
            List<ClusterId> all = MapCopies.clusters(store).stream().map(ClusterId::new).toList();
            List<ClusterId> chosen =
                    all.stream()
                            .filter(id -> cluster == null || id.toString().equals(cluster))
                            .toList();
            if (chosen.size() != 1) {
                throw new InvalidArgumentException(
                        all.isEmpty()
                                ? "the archive has no map"
                                : "the archive has maps of the clusters "
                                        + all
                                        + "; choose one with --cluster");
            }
            long id = chosen.getFirst().value();
            return (store.isEncrypted()
                            ? MapCopies.newestAuthentic(store, id)
                            : MapCopies.newest(store, id))
                    .orElseThrow();
        } catch (CorruptArchiveException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static void adopt(String text, RecoverClusterRequest.Builder request) {
        Matcher parts = ADOPTION.matcher(text);
        if (!parts.matches() || Long.parseLong(parts.group(1)) >>> Integer.SIZE != 0) {
            throw new InvalidArgumentException(
                    "--adopt is '" + text + "'; it must look like 1073741824=Orders,id:S,at:N");
        }
        KeySchema key =
                new KeySchema(
                        KeyArgument.parse(parts.group(3)),
                        Optional.ofNullable(parts.group(4)).map(KeyArgument::parse));
        request.putAdopted(
                Integer.parseUnsignedInt(parts.group(1)),
                CreateTableRequest.newBuilder()
                        .setTable(parts.group(2))
                        .setKeySchema(ClusterCodec.toWire(key))
                        .build());
    }
}
