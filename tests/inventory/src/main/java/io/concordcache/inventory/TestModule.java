package io.concordcache.inventory;

import com.tngtech.archunit.core.domain.JavaClass;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A directory with test sources, whether or not a POM names it.
 *
 * @param isOptional whether the build leaves it out unless a profile adds it
 */
record TestModule(Path directory, boolean isOptional) {
    static List<TestModule> findAll(Path root) throws IOException {
        List<Path> reactor = XmlFiles.children(XmlFiles.root(root.resolve("pom.xml")), "modules").stream()
                .flatMap(modules -> XmlFiles.children(modules, "module").stream())
                .map(module -> root.resolve(module.getTextContent()))
                .toList();
        return directories(root).stream()
                .filter(directory -> Files.isDirectory(directory.resolve("src/test/java")))
                .map(directory -> new TestModule(directory, !reactor.contains(directory)))
                .toList();
    }

    private static List<Path> directories(Path parent) throws IOException {
        List<Path> found = new ArrayList<>(List.of(parent));
        try (Stream<Path> children = Files.list(parent)) {
            for (Path child : children.filter(Files::isDirectory).toList()) {
                if (!child.getFileName().toString().matches("src|target|\\..*")) {
                    found.addAll(directories(child));
                }
            }
        }
        return found;
    }

    Path classes() {
        return directory.resolve("target/test-classes");
    }

    boolean contains(JavaClass type) {
        return Path.of(type.getSource().orElseThrow().getUri()).startsWith(classes());
    }
}
