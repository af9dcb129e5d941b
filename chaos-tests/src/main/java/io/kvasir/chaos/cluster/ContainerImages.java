package io.kvasir.chaos.cluster;

import com.dynatrace.hash4j.hashing.HashStream64;
import com.dynatrace.hash4j.hashing.Hashing;
import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.Image;
import io.kvasir.launcher.Build;
import io.kvasir.runtime.file.DirectoryContent;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.testcontainers.images.builder.ImageFromDockerfile;

/// A builder of the servers' container image from local parts: a root file system of this machine's
/// Debian release, and the JVM and classes of this process. Nothing is pulled. Each layer is built
/// once and named by a hash of its contents.
final class ContainerImages {
    /// The path of the JVM in the image.
    static final String JAVA = "/opt/jdk/bin/java";

    private static final String BASE = "kvasir-verify-base";
    private static final String SERVERS = "kvasir-verify";
    private static final String LIBRARIES = "/opt/kvasir/lib/";
    private static final String OWNER_LABEL = "io.kvasir.verify";
    private static final Path OS_RELEASE = Path.of("/etc/os-release");
    private static final List<String> PACKAGES = List.of("libfaketime");
    private static final long SECONDS_MAX = 600;

    private final DockerClient docker;

    /// @param docker a client of a local engine
    ContainerImages(DockerClient docker) {
        this.docker = docker;
    }

    /// The missing prerequisite for building the images, unless the engine already has them.
    static Optional<String> missing() {
        for (String command : List.of("debootstrap", "tar", "bash", "docker")) {
            if (!Shell.has(command)) {
                return Optional.of(
                        "the command "
                                + command
                                + " is missing (Debian: debootstrap, tar, bash, docker.io)");
            }
        }
        return Files.exists(OS_RELEASE) && suite().isPresent()
                ? Optional.empty()
                : Optional.of("cannot determine this machine's release for debootstrap");
    }

    /// The class path of a server in the image.
    static String classPath() {
        List<String> names = new ArrayList<>();
        for (int i = 0; i < classPathOfThis().size(); i++) {
            names.add(LIBRARIES + nameInImage(i));
        }
        return String.join(":", names);
    }

    /// Returns the server image of this build, building it if necessary.
    ///
    /// @param work a directory for temporary files
    String servers(Path work) {
        String image = SERVERS + ":" + hashOfClasses();
        if (!isThere(image)) {
            String base = base(work);
            forgetEarlier(image);
            build(image, base);
        }
        return image;
    }

    private String base(Path work) {
        Path jdk = jdk();
        String suite = suite().orElseThrow();
        HashStream64 hash = Hashing.xxh3_64().hashStream();
        hash.putString(suite).putString(PACKAGES.toString()).putString(jdk.toString());
        hash.putString(String.valueOf(Runtime.version()));
        String tag = HexFormat.of().toHexDigits(hash.getAsLong());
        if (!isThere(BASE + ":" + tag)) {
            Path root = work.resolve("root-file-system");
            try {
                Shell.run(SECONDS_MAX, debootstrap(suite, root));
                importTree(root, jdk, BASE + ":" + tag);
            } finally {
                delete(root);
            }
        }
        return BASE + ":" + tag;
    }

    private static String[] debootstrap(String suite, Path root) {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "debootstrap",
                                "--variant=minbase",
                                "--include=" + String.join(",", PACKAGES),
                                suite,
                                root.toString()));
        mirror(suite).ifPresent(command::add);
        return command.toArray(String[]::new);
    }

    /// The package mirror that this machine uses.
    private static Optional<String> mirror(String suite) {
        return Shell.run(
                        "apt-get",
                        "indextargets",
                        "--format",
                        "$(REPO_URI) $(RELEASE) $(COMPONENT)",
                        "Identifier: Packages")
                .lines()
                .filter(line -> line.endsWith(" " + suite + " main"))
                .map(line -> line.substring(0, line.indexOf(' ')))
                .findFirst();
    }

    private static Optional<String> suite() {
        try (Stream<String> lines = Files.lines(OS_RELEASE)) {
            return lines.filter(line -> line.startsWith("VERSION_CODENAME="))
                    .map(line -> line.substring(line.indexOf('=') + 1).replace("\"", ""))
                    .findFirst();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Path jdk() {
        try {
            return Path.of(System.getProperty("java.home")).toRealPath();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Uses the engine's CLI, whose import streams its input and avoids archiving twice.
    private static void importTree(Path root, Path jdk, String image) {
        String name = jdk.getFileName().toString();
        Shell.run(
                SECONDS_MAX,
                "/bin/bash",
                "-o",
                "pipefail",
                "-c",
                "tar \"${@:2}\" | docker import - \"$1\"",
                "import",
                image,
                "--numeric-owner",
                "--exclude=./var/cache/apt/archives/*.deb",
                "--exclude=" + name + "/lib/src.zip",
                "--exclude=" + name + "/jmods",
                "--transform",
                "flags=r;s,^" + name + ",opt/jdk,",
                "-C",
                root.toString(),
                "-cf",
                "-",
                ".",
                "-C",
                jdk.resolve("..").normalize().toString(),
                name);
    }

    private void build(String image, String base) {
        List<Path> classes = classPathOfThis();
        ImageFromDockerfile build =
                new ImageFromDockerfile(image, false)
                        .withFileFromString(
                                "Dockerfile",
                                """
                                FROM %s
                                LABEL %s=servers
                                COPY lib/ %s
                                """
                                        .formatted(base, OWNER_LABEL, LIBRARIES));
        for (int i = 0; i < classes.size(); i++) {
            build.withFileFromPath("lib/" + nameInImage(i), classes.get(i));
        }
        try {
            build.get(SECONDS_MAX, TimeUnit.SECONDS);
        } catch (java.util.concurrent.TimeoutException e) {
            throw new IllegalStateException("the image build timed out", e);
        }
    }

    /// Removes the images of other builds; only the latest is kept.
    private void forgetEarlier(String image) {
        for (Image each :
                docker.listImagesCmd().withLabelFilter(Map.of(OWNER_LABEL, "servers")).exec()) {
            String[] tags = each.getRepoTags();
            boolean other = tags != null && List.of(tags).stream().noneMatch(image::equals);
            boolean used =
                    docker.listContainersCmd().withShowAll(true).exec().stream()
                            .anyMatch(container -> each.getId().equals(container.getImageId()));
            if (other && !used) {
                docker.removeImageCmd(each.getId()).withForce(true).exec();
            }
        }
    }

    private boolean isThere(String image) {
        try {
            docker.inspectImageCmd(image).exec();
            return true;
        } catch (NotFoundException e) {
            return false;
        }
    }

    private static List<Path> classPathOfThis() {
        return Stream.of(Build.present().classPath().split(File.pathSeparator, -1))
                .filter(entry -> !entry.isEmpty())
                .map(entry -> Path.of(entry).toAbsolutePath())
                .filter(Files::exists)
                .toList();
    }

    private static String nameInImage(int number) {
        Path entry = classPathOfThis().get(number);
        String name = String.valueOf(entry.getFileName());
        return number + "-" + name;
    }

    /// Hashes names, sizes and times, because reading the contents takes as long as archiving them.
    private static String hashOfClasses() {
        HashStream64 hash = Hashing.xxh3_64().hashStream().putString(String.valueOf(jdk()));
        for (Path entry : classPathOfThis()) {
            try (Stream<Path> files = Files.walk(entry)) {
                for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                    hash.putString(file.toString())
                            .putLong(Files.size(file))
                            .putLong(Files.getLastModifiedTime(file).toMillis());
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return HexFormat.of().toHexDigits(hash.getAsLong());
    }

    private static void delete(Path directory) {
        try {
            if (Files.exists(directory)) {
                DirectoryContent.delete(directory);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
