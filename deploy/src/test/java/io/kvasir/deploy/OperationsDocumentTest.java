package io.kvasir.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.control.app.ControlPlaneConfig;
import io.kvasir.node.app.NodeConfig;
import io.kvasir.router.app.RouterConfig;
import io.kvasir.runtime.settings.Settings;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Tests that docs/SETTINGS.md and docs/METRICS.md cover every setting and metric.
class OperationsDocumentTest {
    private static final Pattern METER = Pattern.compile("\"(kvasir\\.[a-z.]+[a-z])\"");
    private static final String SETTINGS =
            Repository.text(Repository.ROOT.resolve("docs/SETTINGS.md"));
    private static final String METRICS =
            Repository.text(Repository.ROOT.resolve("docs/METRICS.md"));

    private static void assertSettings(String heading, Consumer<Settings> from) {
        Settings settings = Settings.load(Optional.empty(), Map.of(), Map.of());
        from.accept(settings);
        String part =
                Stream.of(SETTINGS.split("(?m)^#+ "))
                        .filter(section -> section.startsWith(heading))
                        .collect(Collectors.joining());
        for (Settings.Described each : settings.described()) {
            assertThat(part).as("setting of the " + heading).contains("`" + each.key() + "`");
        }
    }

    @Test
    void everySettingOfEveryProcessIsDescribed() {
        assertSettings("Control plane", ControlPlaneConfig::from);
        assertSettings("Storage node", NodeConfig::from);
        assertSettings("Router", RouterConfig::from);
    }

    @Test
    void everyMeterIsDescribed() {
        TreeSet<String> meters = new TreeSet<>();
        for (Path file : Repository.files(".java")) {
            boolean server =
                    file.toString().contains("/src/main/")
                            && !file.startsWith(Repository.ROOT.resolve("cli"));
            String text = server ? Repository.text(file) : "";
            if (text.contains("io.micrometer")) {
                Matcher matcher = METER.matcher(text);
                while (matcher.find()) {
                    meters.add(matcher.group(1));
                }
            }
        }
        assertThat(meters).hasSizeGreaterThan(30);
        for (String meter : meters) {
            assertThat(METRICS).contains("`" + meter + "`");
        }
    }
}
