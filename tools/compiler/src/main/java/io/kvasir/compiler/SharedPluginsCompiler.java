package io.kvasir.compiler;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.URLClassLoader;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import org.codehaus.plexus.compiler.javac.InProcessCompiler;
import org.codehaus.plexus.compiler.javac.JavacCompiler;
import org.codehaus.plexus.compiler.javac.JavaxToolsCompiler;
import org.jspecify.annotations.Nullable;

/// Maven's javac with one class loader for each processor path. By default every compilation gets a
/// new one, so the JVM loads and JIT-compiles Error Prone twice for each module.
public final class SharedPluginsCompiler extends JavacCompiler {
    private static final Map<String, ClassLoader> LOADERS = new ConcurrentHashMap<>();

    @Override
    protected InProcessCompiler inProcessCompiler() {
        return new JavaxToolsCompiler() {
            @Override
            protected JavaCompiler newJavaCompiler() {
                return sharing(JavaCompiler.class, super.newJavaCompiler());
            }
        };
    }

    private static <T> T sharing(Class<T> type, T target) {
        InvocationHandler handler =
                (_, method, arguments) -> {
                    try {
                        return shared(method.invoke(target, arguments));
                    } catch (InvocationTargetException e) {
                        throw e.getTargetException();
                    }
                };
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static @Nullable Object shared(@Nullable Object result) {
        if (result instanceof URLClassLoader loader) {
            // A child, because javac closes its loader if it can.
            String path = Arrays.toString(loader.getURLs());
            return new ClassLoader(LOADERS.computeIfAbsent(path, _ -> loader)) {};
        }
        return result instanceof StandardJavaFileManager files
                ? sharing(StandardJavaFileManager.class, files)
                : result;
    }
}
