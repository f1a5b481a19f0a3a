package io.concordcache.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The API page, the build's API list and the packages' own documentation agree. */
class ApiPageTest {
    private static final Path ROOT = Path.of("").toAbsolutePath().getParent();
    private static final List<String> PRODUCT_MODULES = List.of(
            "admin",
            "hibernate-region",
            "jcache-annotations",
            "jcache-provider",
            "metrics",
            "openfeature",
            "raft-backend",
            "server",
            "spring-boot-starter",
            "tracing");

    private static List<String> matches(String regex, String text) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    /** Packages and single types, without the prefix {@code io.concordcache.}. */
    private static List<String> api() throws IOException {
        String list = matches("(?s)<api>(.*?)</api>", Files.readString(ROOT.resolve("pom.xml")))
                .get(0);
        return matches("io\\.concordcache\\.([\\w.]*\\w)", list);
    }

    @Test
    void thePageListsWhatTheBuildChecks() throws IOException {
        String firstColumn =
                String.join(" ", matches("(?m)^\\| (`[^|]*)", Files.readString(ROOT.resolve("docs/api.md"))));
        assertThat(matches("`([^`]+)`", firstColumn)).containsExactlyInAnyOrderElementsOf(api());
    }

    @Test
    void nonApiPackagesAreDocumentedAsInternal() throws IOException {
        List<String> api = api();
        for (String module : PRODUCT_MODULES) {
            Path base = ROOT.resolve(module).resolve("src/main/java/io/concordcache");
            try (Stream<Path> files = Files.walk(base)) {
                assertThat(files.filter(Files::isRegularFile)
                                .map(Path::getParent)
                                .distinct())
                        .filteredOn(directory -> !api.contains(
                                base.relativize(directory).toString().replaceAll("[/\\\\]", ".")))
                        .allSatisfy(directory -> assertThat(directory.resolve("package-info.java"))
                                .content()
                                .containsIgnoringCase("internal"));
            }
        }
    }
}
