package io.kvasir.deploy;

import static java.util.stream.Collectors.toSet;

import com.google.common.reflect.ClassPath;
import com.google.protobuf.Descriptors.FileDescriptor;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// The public API as docs/JAVA.md defines it, as a list of signatures, and the comparison of two
/// such lists.
final class PublicApi {
    private static final String CLIENT = "io.kvasir.client";

    /// Generated from `kvasir/v1`, whose descriptors are compared instead.
    private static final String GENERATED = "io.kvasir.proto.v1";

    /// Unchecked exceptions that reach users, although no signature names them.
    private static final Set<String> THROWN =
            Set.of(
                    "io.kvasir.client.mapping.MappingException",
                    "io.kvasir.model.error.InvalidArgumentException");

    /// The servers' types that the client's types name. They, and members that name them, are not
    /// part of the API.
    static final Pattern SERVER_TYPE =
            Pattern.compile("io\\.kvasir\\.model\\.table\\.(Table|SettingsHistory)\\b");

    private PublicApi() {}

    /// Writes the signatures on the class path to a file, for `.ci/released-api`.
    static void main(String[] arguments) throws IOException, ReflectiveOperationException {
        Files.write(Path.of(arguments[0]), onClassPath());
    }

    static SortedSet<String> onClassPath() throws IOException, ReflectiveOperationException {
        List<Class<?>> roots = new ArrayList<>();
        SortedSet<String> signatures = new TreeSet<>();
        for (var each : ClassPath.from(PublicApi.class.getClassLoader()).getTopLevelClasses()) {
            if (each.getPackageName().equals(CLIENT) || THROWN.contains(each.getName())) {
                roots.add(each.load());
            } else if (each.getPackageName().equals(GENERATED)) {
                for (Method method : each.load().getDeclaredMethods()) {
                    if (method.getReturnType() == FileDescriptor.class) {
                        signatures.addAll(ProtoSignatures.of((FileDescriptor) method.invoke(null)));
                    }
                }
            }
        }
        signatures.addAll(JavaSignatures.of(roots, PublicApi::isFollowed));
        // A method of the client that names a server's type stays, for `PublicApiTest` to reject.
        signatures.removeIf(each -> !each.startsWith(CLIENT) && SERVER_TYPE.matcher(each).find());
        return signatures;
    }

    /// What breaks programs written against `released`: a signature that is gone, or a new method
    /// that implementers of a released type would have to supply.
    static List<String> breaks(Collection<String> released, Set<String> current) {
        List<String> breaks = new ArrayList<>();
        for (String signature : released) {
            if (!signature.contains(JavaSignatures.REQUIRES) && !current.contains(signature)) {
                breaks.add("removed or changed: " + signature);
            }
        }
        Set<String> releasedTypes = types(released);
        for (String signature : current) {
            if (signature.contains(JavaSignatures.REQUIRES)
                    && releasedTypes.contains(type(signature))
                    && !released.contains(signature)) {
                breaks.add("added without a default: " + signature);
            }
        }
        return breaks;
    }

    static Set<String> types(Collection<String> signatures) {
        return signatures.stream().map(PublicApi::type).collect(toSet());
    }

    private static String type(String signature) {
        return signature.substring(0, signature.indexOf(' '));
    }

    private static boolean isFollowed(Class<?> type) {
        return type.getName().startsWith("io.kvasir.")
                && !type.getPackageName().equals(GENERATED)
                && !SERVER_TYPE.matcher(type.getName()).lookingAt();
    }
}
