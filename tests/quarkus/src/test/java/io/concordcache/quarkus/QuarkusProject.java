package io.concordcache.quarkus;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** A Maven project with the sources of the package {@code shop}. It gets Concord as jars, which dev mode does not reload. */
final class QuarkusProject {
    static final String PRODUCT = "java/io/concordcache/quarkus/shop/Product.java";
    static final String PROPERTIES = "resources/application.properties";
    private static final String VERSION = System.getProperty("project.version");

    private final Path root =
            Files.createTempDirectory(Path.of("target"), "project").toAbsolutePath();
    private final Path repository = root.resolve("repository");

    QuarkusProject() throws IOException {
        Path tests = Path.of("src/test");
        for (Path file : list(tests.resolve(PRODUCT).getParent())) {
            copy(file, root.resolve("src/main").resolve(tests.relativize(file)));
        }
        copy(tests.resolve(PROPERTIES), root.resolve("src/main").resolve(PROPERTIES));
        Files.writeString(
                root.resolve("pom.xml"),
                Files.readString(tests.resolve("resources/project.xml"))
                        .replace("${cache.version}", VERSION)
                        .replace("${quarkus.version}", System.getProperty("quarkus.version")));
        Files.createDirectory(root.resolve(".mvn")); // hides the reactor's

        Path downloads = Path.of(System.getProperty("maven.repository"));
        link(downloads, repository, "io");
        link(downloads.resolve("io"), repository.resolve("io"), "concordcache");
        install("parent", "pom.xml", ".pom");
        install("bom", "release/bom/pom.xml", ".pom");
        for (String folder : List.of(
                "internal/serialization",
                "internal/module-descriptor",
                "internal/core",
                "internal/client",
                "raft-backend",
                "hibernate-region")) {
            String module = Path.of(folder).getFileName().toString();
            install(module, folder + "/pom.xml", ".pom");
            install(module, folder + "/target/concord-" + module + "-" + VERSION + ".jar", ".jar");
        }
    }

    private void install(String module, String file, String extension) throws IOException {
        String artifact = "concord-" + module;
        copy(
                Path.of("../..", file),
                repository.resolve(
                        Path.of("io/concordcache", artifact, VERSION, artifact + "-" + VERSION + extension)));
    }

    private static void link(Path from, Path to, String except) throws IOException {
        Files.createDirectories(to);
        for (Path child : list(from)) {
            if (!child.endsWith(except)) {
                Files.createSymbolicLink(to.resolve(child.getFileName()), child);
            }
        }
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> children = Files.list(directory)) {
            return children.toList();
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.createDirectories(to.getParent());
        Files.copy(from, to);
    }

    void edit(String name, UnaryOperator<String> change) throws IOException {
        Path file = root.resolve("src/main").resolve(name);
        String before = Files.readString(file);
        assertThat(change.apply(before)).isNotEqualTo(before);
        Files.writeString(file, change.apply(before));
    }

    void build(String... options) throws Exception {
        List<String> command = maven(options);
        command.addAll(List.of("-Dmaven.test.skip=true", "package"));
        try (QuarkusProcess build = new QuarkusProcess(root, command)) {
            assertThat(build.awaitExit()).as(build::log).isZero();
        }
    }

    QuarkusProcess dev(String... options) throws IOException {
        List<String> command = maven(options);
        command.addAll(List.of(
                "-Ddebug=false",
                "-Dquarkus.console.enabled=false",
                "-Dquarkus.test.continuous-testing=disabled",
                "quarkus:dev"));
        return new QuarkusProcess(root, command);
    }

    QuarkusProcess run(String... options) throws IOException {
        List<String> command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-XX:TieredStopAtLevel=1"));
        command.addAll(List.of(options));
        command.addAll(List.of("-jar", "target/quarkus-app/quarkus-run.jar"));
        return new QuarkusProcess(root, command);
    }

    private List<String> maven(String... options) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("maven.home"), "bin", "mvn").toString(),
                "-B",
                "-ntp",
                "-Dmaven.repo.local=" + repository,
                "-Dquarkus.analytics.disabled=true"));
        command.addAll(List.of(options));
        return command;
    }
}
