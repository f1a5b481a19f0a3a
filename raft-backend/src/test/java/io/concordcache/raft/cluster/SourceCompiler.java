package io.concordcache.raft.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/** Compiles source files against the test class path. Its jars stay open, because indexing them takes longer than compiling. */
public final class SourceCompiler {
    private static final JavaCompiler COMPILER = ToolProvider.getSystemJavaCompiler();
    private static final StandardJavaFileManager FILES = COMPILER.getStandardFileManager(null, null, null);

    private SourceCompiler() {}

    public static synchronized void compile(Path source, Path outputDirectory) {
        StringWriter errors = new StringWriter();
        List<String> options = List.of("-proc:none", "-d", outputDirectory.toString());
        boolean compiled = COMPILER.getTask(errors, FILES, null, options, null, FILES.getJavaFileObjects(source))
                .call();
        assertThat(compiled).withFailMessage(errors::toString).isTrue();
    }
}
