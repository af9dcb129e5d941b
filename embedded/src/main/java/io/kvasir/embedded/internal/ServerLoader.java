package io.kvasir.embedded.internal;

import io.kvasir.model.error.InvalidArgumentException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The class loader of the servers that `kvasir-junit` bundles with their libraries. It hides the
/// application's class path from them, so that each side has its own Netty, gRPC and Jackson.
public final class ServerLoader extends URLClassLoader {
    private static final String BUNDLE = "META-INF/kvasir/servers/";
    private static final ClassLoader APPLICATION = ServerLoader.class.getClassLoader();

    /// The servers use the application's logging, unless it has SLF4J 1, which lacks methods.
    private static final boolean SHARES_LOGGING =
            isOnClassPath("org/slf4j/spi/SLF4JServiceProvider.class");

    /// One for the JVM, because it can load a native library only once.
    private static @Nullable ServerLoader shared;

    static {
        registerAsParallelCapable();
    }

    private ServerLoader(URL[] jars) {
        super("kvasir-servers", jars, ClassLoader.getPlatformClassLoader());
    }

    /// Returns the servers of the class path if it has them, or else the bundled ones.
    public static synchronized Servers newServers() {
        if (isOnClassPath("io/kvasir/router/app/Router.class")) {
            return new InProcessServers();
        }
        try {
            if (shared == null) {
                shared = new ServerLoader(unpack());
            }
            return shared.loadClass(Servers.class.getPackageName() + ".InProcessServers")
                    .asSubclass(Servers.class)
                    .getConstructor()
                    .newInstance();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot load the servers of kvasir-junit", e);
        }
    }

    private static boolean isOnClassPath(String resource) {
        return APPLICATION.getResource(resource) != null;
    }

    private static URL[] unpack() throws IOException {
        String index;
        try (InputStream in = bundled("index.txt")) {
            index = new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
        Path directory = Files.createTempDirectory("kvasir-servers");
        directory.toFile().deleteOnExit();
        List<URL> jars = new ArrayList<>();
        for (String entry : index.strip().split(",", -1)) {
            Path name = Path.of(entry).getFileName();
            Path jar = directory.resolve(name);
            jar.toFile().deleteOnExit();
            try (InputStream in = bundled(name.toString())) {
                Files.copy(in, jar);
            }
            jars.add(jar.toUri().toURL());
        }
        return jars.toArray(URL[]::new);
    }

    private static InputStream bundled(String name) throws IOException {
        @Nullable InputStream in = APPLICATION.getResourceAsStream(BUNDLE + name);
        if (in == null) {
            throw new IOException(
                    "the class path has neither the servers nor "
                            + BUNDLE
                            + name
                            + " of kvasir-junit");
        }
        return in;
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        boolean isShared =
                name.equals(Servers.class.getName())
                        || name.equals(Servers.Addresses.class.getName())
                        || name.equals(InvalidArgumentException.class.getName())
                        || (SHARES_LOGGING && name.startsWith("org.slf4j."));
        return isShared ? APPLICATION.loadClass(name) : super.loadClass(name, resolve);
    }
}
