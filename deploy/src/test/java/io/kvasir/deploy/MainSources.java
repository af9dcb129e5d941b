package io.kvasir.deploy;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.LineMap;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;

/// The Java files of the repository that are not tests, and their syntax trees.
final class MainSources {
    interface Scan {
        TreeScanner<Void, Void> of(
                Path file, LineMap lines, SourcePositions positions, CompilationUnitTree unit);
    }

    private MainSources() {}

    static List<Path> files() {
        return Repository.files(".java").stream()
                .filter(file -> file.toString().contains("/src/main/java/"))
                .toList();
    }

    static void parse(List<Path> sources, Scan scan) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (var files = compiler.getStandardFileManager(null, null, null)) {
            JavacTask task =
                    (JavacTask)
                            compiler.getTask(
                                    null,
                                    files,
                                    null,
                                    List.of("-proc:none"),
                                    null,
                                    files.getJavaFileObjectsFromPaths(sources));
            SourcePositions positions = Trees.instance(task).getSourcePositions();
            for (CompilationUnitTree unit : task.parse()) {
                Path file = Repository.ROOT.relativize(Path.of(unit.getSourceFile().getName()));
                scan.of(file, unit.getLineMap(), positions, unit).scan(unit, null);
            }
        }
    }
}
