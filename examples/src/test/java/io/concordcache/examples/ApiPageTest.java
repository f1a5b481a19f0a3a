package io.concordcache.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The API page, the build's API list and the sources agree, and the Javadoc's examples are code that tests run. */
class ApiPageTest {
    private static final Path ROOT = Path.of("").toAbsolutePath().getParent();
    private static final String PREFIX = "io.concordcache.";
    private static final List<String> PRODUCT_MODULES = List.of(
            "addons/admin",
            "addons/metrics",
            "addons/openfeature",
            "addons/tracing",
            "hibernate-region",
            "internal/client",
            "internal/core",
            "internal/serialization",
            "jcache-annotations",
            "jcache-provider",
            "raft-backend",
            "server",
            "spring-boot-starter");

    /** The types with which users begin, and whose class comments must have an example. */
    private static final List<String> TYPES_WITH_EXAMPLES = List.of(
            "annotations.ComputeOnce",
            "hibernate.CacheReport",
            "jcache.ConcordCache",
            "jcache.ConcordCacheManager",
            "jcache.ConcordCachingProvider",
            "jcache.ConcordConfiguration");

    private static List<String> matches(String regex, String text) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    private static List<String> api() throws IOException {
        String list = matches("(?s)<api>(.*?)</api>", Files.readString(ROOT.resolve("pom.xml")))
                .get(0);
        return matches("(\\S+)", list);
    }

    private static String page() throws IOException {
        return Files.readString(ROOT.resolve("docs/api.md"));
    }

    /** Returns the qualified names in tables whose first two columns are a package and its types. */
    private static List<String> typesIn(String markdown) {
        return Pattern.compile("(?m)^\\| `([^`]+)` \\|([^|]*)")
                .matcher(markdown)
                .results()
                .flatMap(row ->
                        matches("`([^`]+)`", row.group(2)).stream().map(type -> PREFIX + row.group(1) + "." + type))
                .toList();
    }

    private static String source(String type) throws IOException {
        return Files.readString(PRODUCT_MODULES.stream()
                .map(module -> ROOT.resolve(module + "/src/main/java/" + type.replace('.', '/') + ".java"))
                .filter(Files::exists)
                .findFirst()
                .orElseThrow(() -> new AssertionError("no published module has " + type)));
    }

    /** Returns the lines of each preformatted block in the class comment of a type. */
    private static List<List<String>> examplesOf(String type) throws IOException {
        String source = source(type);
        String header = source.substring(0, source.indexOf("\npublic "));
        return matches("(?s)<pre>(?:\\{@code)?(.*?)\\}?</pre>", header).stream()
                .map(block -> block.replaceAll("(?m)^ \\*", "").replace("&#64;", "@"))
                .map(ExampleSources::snippet)
                .toList();
    }

    @Test
    void javadocExamplesAppearInTheExamples() throws IOException {
        ExampleSources sources = new ExampleSources(ROOT, List.of("examples"));
        for (String type : TYPES_WITH_EXAMPLES) {
            assertThat(examplesOf(PREFIX + type))
                    .as("the class comment of %s must show code from a file under examples", type)
                    .isNotEmpty()
                    .noneMatch(List::isEmpty)
                    .allMatch(sources::contains);
        }
    }

    @Test
    void theListNamesOnlyExistingPublicTypes() throws IOException {
        assertThat(api()).isNotEmpty().doesNotHaveDuplicates().allSatisfy(type -> {
            assertThat(type).as("a type, not a package or a wildcard").matches("([a-z]+\\.)+[A-Z]\\w*");
            assertThat(source(type).lines()).as(type).anyMatch(line -> line.startsWith("public "));
        });
    }

    @Test
    void thePageListsWhatTheJavadocShows() throws IOException {
        assertThat(typesIn(page())).containsExactlyInAnyOrderElementsOf(api());
    }

    @Test
    void nonApiPackagesAreDocumentedAsInternal() throws IOException {
        List<String> packages = api().stream()
                .map(type -> type.substring(PREFIX.length(), type.lastIndexOf('.')))
                .toList();
        for (String module : PRODUCT_MODULES) {
            Path base = ROOT.resolve(module).resolve("src/main/java/io/concordcache");
            try (Stream<Path> files = Files.walk(base)) {
                assertThat(files.filter(Files::isRegularFile)
                                .map(Path::getParent)
                                .distinct())
                        .filteredOn(directory -> !packages.contains(
                                base.relativize(directory).toString().replaceAll("[/\\\\]", ".")))
                        .allSatisfy(directory -> assertThat(directory.resolve("package-info.java"))
                                .content()
                                .containsIgnoringCase("internal"));
            }
        }
    }
}
