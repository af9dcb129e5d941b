package io.kvasir.deploy;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.name;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.kvasir.replication.ReplicationServer;
import io.kvasir.replication.internals.PrivateMember;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/// Tests of the dependency rules in docs/ARCHITECTURE.md that the compiler does not enforce.
class ArchitectureTest {
    private static final String BASE = "io.kvasir.";
    private static final Pattern GENERATED = Pattern.compile(".*/kvasir/proto/(internal/)?v1/.*");

    /// Packages without side effects: no clock, randomness, threads or I/O. Planned packages are
    /// listed too, so that the rule applies as soon as they exist.
    private static final String[] PURE = {
        "io.kvasir.model..",
        "io.kvasir.access.policy..",
        "io.kvasir.replication.progress",
        "io.kvasir.node.partition..",
        "io.kvasir.node.assignment..",
        "io.kvasir.control.state..",
        "io.kvasir.control.placement..",
        "io.kvasir.control.operation..",
        "io.kvasir.control.observed..",
        "io.kvasir.control.health..",
        "io.kvasir.routing.transaction",
        "io.kvasir.jobs.schedule",
        "io.kvasir.machine.takeover",
        "io.kvasir.archive.rebuild",
    };

    private static final String[] EFFECTS = {
        "io.kvasir.files..",
        "java.io..",
        "java.net..",
        "java.nio.file..",
        "java.nio.channels..",
        "java.util.concurrent..",
        "io.grpc..",
        "io.netty..",
        "org.apache.ratis..",
        "org.rocksdb..",
    };

    /// A module and the other modules that it may depend on.
    private enum Module {
        MODEL,
        /// Every module may use it.
        FILES,
        CERTIFICATES,
        PROTO(MODEL),
        RUNTIME(PROTO, MODEL),
        ACCESS(RUNTIME, PROTO, MODEL),
        REPLICATION(MODEL),
        ROUTING(PROTO, MODEL),
        CACHE(ROUTING, PROTO, MODEL),
        PARTIQL(ROUTING, PROTO, MODEL),
        STREAMS(ROUTING, PROTO, MODEL),
        ARCHIVE(PROTO, MODEL),
        FORMATS(ARCHIVE, MODEL),
        JOBS(ARCHIVE, ROUTING, PROTO, MODEL),
        TESTKIT(REPLICATION, PROTO, MODEL),
        NODE(ARCHIVE, REPLICATION, ROUTING, RUNTIME, PROTO, MODEL),
        CONTROL(ACCESS, REPLICATION, RUNTIME, PROTO, MODEL),
        ROUTER(JOBS, ARCHIVE, ACCESS, CACHE, PARTIQL, STREAMS, ROUTING, RUNTIME, PROTO, MODEL),
        CLIENT(CACHE, PARTIQL, STREAMS, ROUTING, PROTO, MODEL),
        ENGINES(CLIENT, FORMATS, ARCHIVE, STREAMS, ROUTING, MODEL),
        EMBEDDED(ARCHIVE, NODE, CONTROL, ROUTER, RUNTIME, REPLICATION, MODEL),
        LAUNCHER(
                EMBEDDED,
                ACCESS,
                REPLICATION,
                ROUTING,
                ARCHIVE,
                NODE,
                CONTROL,
                ROUTER,
                RUNTIME,
                PROTO,
                MODEL),
        MACHINE(
                ACCESS,
                CERTIFICATES,
                REPLICATION,
                ROUTING,
                NODE,
                CONTROL,
                ROUTER,
                RUNTIME,
                PROTO,
                MODEL),
        JUNIT(EMBEDDED, CLIENT, MODEL),
        CLI(
                JOBS,
                ARCHIVE,
                CERTIFICATES,
                EMBEDDED,
                LAUNCHER,
                MACHINE,
                ENGINES,
                FORMATS,
                NODE,
                CONTROL,
                ROUTER,
                CLIENT,
                ACCESS,
                STREAMS,
                ROUTING,
                RUNTIME,
                REPLICATION,
                PROTO,
                MODEL),
        CHAOS(
                ACCESS,
                JOBS,
                ARCHIVE,
                CERTIFICATES,
                CLI,
                LAUNCHER,
                MACHINE,
                ENGINES,
                FORMATS,
                NODE,
                CONTROL,
                TESTKIT,
                CLIENT,
                CACHE,
                STREAMS,
                ROUTING,
                RUNTIME,
                REPLICATION,
                PROTO,
                MODEL),
        MIGRATE(ARCHIVE, CLI, CLIENT, ROUTING, MODEL),
        BENCH(
                ARCHIVE,
                CERTIFICATES,
                CLI,
                LAUNCHER,
                MACHINE,
                ENGINES,
                CLIENT,
                RUNTIME,
                PROTO,
                MODEL);

        @SuppressWarnings("ImmutableEnumChecker") // Made by List.of.
        private final List<Module> uses;

        Module(Module... uses) {
            this.uses = List.of(uses);
        }

        String packages() {
            return BASE + name().toLowerCase(java.util.Locale.ROOT) + "..";
        }
    }

    private static JavaClasses all;

    @BeforeAll
    static void importClasses() {
        // The rules need only the names of library and generated classes, which are slow to read.
        ArchConfiguration.get().setResolveMissingDependenciesFromClassPath(false);
        all =
                new ClassFileImporter()
                        .withImportOption(new ImportOption.DoNotIncludeTests())
                        .withImportOption(location -> !location.matches(GENERATED))
                        .importPackages("io.kvasir");
    }

    @Test
    void packagesHaveNoCycles() {
        slices().matching("io.kvasir.(**)")
                .should()
                .beFreeOfCycles()
                // A failed condition returns the item, so this one type in `error` depends on
                // `item`.
                .ignoreDependency(
                        resideInAPackage("io.kvasir.model.error"),
                        resideInAPackage("io.kvasir.model.item"))
                .check(all);
    }

    @TestFactory
    Stream<DynamicTest> arrowsPointDownward() {
        return Stream.of(Module.values())
                .map(module ->
                        DynamicTest.dynamicTest(module.packages(), () -> holdArrows(module)));
    }

    private static void holdArrows(Module module) {
        List<String> rejected = new ArrayList<>();
        for (Module other : Module.values()) {
            if (other != module && other != Module.FILES && !module.uses.contains(other)) {
                rejected.add(other.packages());
            }
        }
        noClasses()
                .that()
                .resideInAPackage(module.packages())
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(rejected.toArray(String[]::new))
                .allowEmptyShould(true)
                .check(all);
    }

    @Test
    void purePackagesHaveNoSideEffects() {
        noClasses()
                .that()
                .resideInAnyPackage(PURE)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(EFFECTS)
                .check(all);
    }

    /// All commands are instantiated before one runs, and `dev` configures logging only when it
    /// runs.
    @Test
    void commandsCreateNoLoggerOnConstruction() {
        noFields()
                .that()
                .areDeclaredInClassesThat(describe("picocli makes", ArchitectureTest::isOption))
                .should()
                .haveRawType("org.slf4j.Logger")
                .check(all);
    }

    private static boolean isOption(JavaClass made) {
        return Stream.concat(
                        made.getAnnotations().stream(),
                        made.getFields().stream().flatMap(field -> field.getAnnotations().stream()))
                .anyMatch(with -> with.getRawType().getPackageName().equals("picocli"));
    }

    @Test
    void purePackagesUseNoClockOrRandomness() {
        classes().that().resideInAnyPackage(PURE).should(new NoClockOrRandomness()).check(all);
        noClasses()
                .that()
                .resideInAnyPackage(PURE)
                .should()
                .dependOnClassesThat()
                .areAssignableTo(Clock.class)
                .check(all);
    }

    @Test
    void onlyReplicationSeesRatis() {
        noClasses()
                .that(not(resideInAPackage("io.kvasir.replication..")))
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.apache.ratis..")
                .check(all);
    }

    /// Private members of Ratis are accessed through one list, which is checked at server startup.
    @Test
    void ratisIsOpenedInOneModuleAndThereInOnePlace() {
        noClasses()
                .that(not(type(PrivateMember.class)))
                .should()
                .callMethodWhere(target(name("setAccessible")))
                .check(besides(PrivateMember.class));
        noClasses()
                .should()
                .resideInAPackage("org.apache..")
                .orShould()
                .callMethodWhere(target(name("setAccessible")))
                .check(besides(ReplicationServer.class));
    }

    /// All classes of a module.
    private static JavaClasses besides(Class<?> one) {
        return new ClassFileImporter()
                .importUrl(one.getProtectionDomain().getCodeSource().getLocation());
    }

    @Test
    void onlyTheNodeSeesRocksDb() {
        noClasses()
                .that(not(resideInAPackage("io.kvasir.node..")))
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.rocksdb..")
                .check(all);
    }

    /// It is not on the servers' class path.
    @Test
    void onlyCertificatesSeesBouncyCastle() {
        noClasses()
                .that(not(resideInAPackage("io.kvasir.certificates..")))
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.bouncycastle..")
                .check(all);
    }

    @Test
    void onlyTheCommandUsesTheTerminal() {
        noClasses()
                .that(
                        not(
                                resideInAnyPackage(
                                        "io.kvasir.cli..",
                                        "io.kvasir.examples..",
                                        "io.kvasir.testkit..")))
                .should()
                .accessField(System.class, "out")
                .check(all);
    }
}
