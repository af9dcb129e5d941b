package io.kvasir.testkit;

import java.lang.StackWalker.StackFrame;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A runner of random tests over fixed seeds; a failure names the command that replays it.
///
/// `-Dkvasir.seed=0x…` runs that seed alone; `-Dkvasir.seed.runs=N` sets how many run;
/// `-Dkvasir.seed.fresh=true` adds one from the clock.
public final class Seeds {
    public static final String SEED_PROPERTY = "kvasir.seed";
    public static final String RUNS_PROPERTY = "kvasir.seed.runs";
    public static final String FRESH_PROPERTY = "kvasir.seed.fresh";

    /// One run of a randomized test.
    @FunctionalInterface
    public interface Run {
        void on(Seed seed) throws Exception;
    }

    private Seeds() {}

    /// Runs `test` with `runs` fixed seeds, plus a fresh one if [#FRESH_PROPERTY] is set.
    ///
    /// @throws AssertionError on the first failure, with the seed and replay command in its message
    ///   and the test's exception as its cause
    public static void each(int runs, Run test) {
        Site site = callSite();
        List<Seed> seeds = new ArrayList<>(fixed(site, wanted(runs)));
        if (Boolean.getBoolean(FRESH_PROPERTY)) {
            seeds.add(new Seed(System.nanoTime()).fork("fresh"));
        }
        run(site, seeds, test);
    }

    /// Like [#each], but never adds a fresh seed. For tests in which a rare sequence can fail for
    /// unrelated reasons, such as a bug in the program used for comparison.
    public static void eachFixed(int runs, Run test) {
        Site site = callSite();
        run(site, fixed(site, wanted(runs)), test);
    }

    private static int wanted(int runs) {
        return Integer.getInteger(RUNS_PROPERTY, runs);
    }

    private static List<Seed> fixed(Site site, int count) {
        // A test keeps its seeds when it moves to another tier.
        Seed first = new Seed(0).fork(site.name().replace("IT#", "Test#"));
        return IntStream.range(0, count).mapToObj(first::fork).toList();
    }

    private static void run(Site site, List<Seed> seeds, Run test) {
        @Nullable String given = System.getProperty(SEED_PROPERTY);
        for (Seed seed : given == null ? seeds : List.of(Seed.parse(given))) {
            run(site, seed, test);
        }
    }

    private static void run(Site site, Seed seed, Run test) {
        try {
            test.on(seed);
        } catch (VirtualMachineError e) {
            throw e;
        } catch (Throwable e) {
            throw new AssertionError(
                    "failed with seed " + seed + "; replay:\n  " + site.replay(seed), e);
        }
    }

    /// The call site of a randomized test.
    ///
    /// @param caller the method that asked for the seeds, which may be a helper of `testMethod`
    private record Site(String module, String testClass, String caller, String testMethod) {
        String name() {
            return testClass + "#" + caller;
        }

        String replay(Seed seed) {
            return "./mvnw test -pl "
                    + module
                    + " -am -Dtest='"
                    + testClass
                    + "#"
                    + testMethod
                    + "' -Dsurefire.failIfNoSpecifiedTests=false -D"
                    + SEED_PROPERTY
                    + "="
                    + seed;
        }
    }

    private static Site callSite() {
        List<StackFrame> frames =
                StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
                        .walk(all ->
                                all.dropWhile(frame -> frame.getDeclaringClass() == Seeds.class)
                                        .toList());
        Class<?> type = outermost(frames.getFirst().getDeclaringClass());
        List<String> methods =
                frames.stream()
                        .filter(frame -> outermost(frame.getDeclaringClass()) == type)
                        .map(StackFrame::getMethodName)
                        .toList();
        return new Site(
                moduleOf(type), type.getSimpleName(), methods.getFirst(), methods.getLast());
    }

    private static Class<?> outermost(Class<?> type) {
        Class<?> outer = type;
        while (outer.getEnclosingClass() != null) {
            outer = outer.getEnclosingClass();
        }
        return outer;
    }

    /// The Maven selector of the module that compiled the class, or a placeholder if unknown.
    private static String moduleOf(Class<?> type) {
        try {
            Path classes =
                    Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
            for (@Nullable Path path = classes; path != null; path = path.getParent()) {
                if (path.endsWith("target") && path.getParent() != null) {
                    return ":kvasir-" + path.getParent().getFileName();
                }
            }
        } catch (URISyntaxException e) {
            throw new IllegalStateException("a class was loaded from no valid place", e);
        }
        return "MODULE";
    }
}
