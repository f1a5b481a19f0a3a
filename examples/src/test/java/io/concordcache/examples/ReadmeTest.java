package io.concordcache.examples;

import static io.concordcache.examples.ExampleSources.lines;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.jcache.ConcordCacheManager;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.cache.CacheManager;
import javax.cache.Caching;
import javax.cache.configuration.MutableConfiguration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the code shown in the README and the manual is code that the tests run. */
class ReadmeTest {
    private static final Path ROOT = Path.of("").toAbsolutePath().getParent();
    private static final Pattern BLOCK = Pattern.compile("```(\\w+)\\n(.*?)```", Pattern.DOTALL);

    private static final String START = "docs/getting-started.md";

    /** The directories whose sources may hold a snippet. */
    private static final List<String> SOURCES = List.of("examples", "addons/tracing/src/test");

    /** Returns the README and every page of the manual, relative to the root. */
    private static List<String> pages() throws IOException {
        try (Stream<Path> files = Files.list(ROOT.resolve("docs"))) {
            return Stream.concat(Stream.of("README.md"), files.map(file -> "docs/" + file.getFileName()))
                    .filter(page -> page.endsWith(".md"))
                    .toList();
        }
    }

    private static List<String> blocks(String page, String language) {
        return BLOCK.matcher(read(ROOT.resolve(page)))
                .results()
                .filter(block -> block.group(1).equals(language))
                .map(block -> block.group(2))
                .toList();
    }

    /** Returns the README's dependency on the JCache provider. */
    private static String providerDependency() {
        return blocks("README.md", "xml").stream()
                .filter(block -> block.contains("concord-jcache-provider"))
                .findFirst()
                .orElseThrow();
    }

    private static String read(Path path) {
        try {
            return Files.readString(path);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void manualSnippetsAppearInTheExamples() throws IOException {
        ExampleSources sources = new ExampleSources(ROOT, SOURCES);
        assertThat(pages())
                .contains(START)
                .allSatisfy(page -> assertThat(snippets(page))
                        .as("the code of %s must be in a file under %s", page, SOURCES)
                        .allMatch(sources::contains));
    }

    /** Returns the lines of each code block, except comments that begin with an ellipsis and stand for omitted code. */
    private static List<List<String>> snippets(String page) {
        return Stream.of("java", "xml", "kotlin")
                .flatMap(language -> blocks(page, language).stream())
                .map(ExampleSources::snippet)
                .toList();
    }

    @Test
    void theGradleProjectHasTheDependencyOfTheReadme() {
        String coordinates = Pattern.compile(">([^<\\s]+)</")
                .matcher(providerDependency())
                .results()
                .map(found -> found.group(1))
                .collect(Collectors.joining(":"));
        assertThat(read(ROOT.resolve("examples/hello/build.gradle.kts")))
                .contains("implementation(\"" + coordinates + "\")");
    }

    /** Uses fewer requests than the manual. */
    @Test
    @Tag("long")
    void eachReplayOfTheManualRuns() throws IOException {
        Pattern command = Pattern.compile("(?m)^examples/run replay (.*)$");
        List<String> replays = pages().stream()
                .flatMap(page -> command.matcher(read(ROOT.resolve(page))).results())
                .map(found -> found.group(1))
                .toList();
        assertThat(replays).hasSizeGreaterThan(2).allSatisfy(options -> {
            String small = options.replace("500000", "500");
            ByteArrayOutputStream printed = new ByteArrayOutputStream();
            assertThat(Replay.run(new PrintStream(printed, true, StandardCharsets.UTF_8), small.split(" ")))
                    .as("%s prints %s", options, printed)
                    .isZero();
        });
    }

    @Test
    void theDocumentedDependencyMatchesTheTestedProject() {
        assertThat(lines(read(ROOT.resolve("examples/hello/pom.xml")))).contains(lines(providerDependency()));
    }

    @Test
    void theGettingStartedFileStartsAManager(@TempDir Path temporary) throws IOException {
        String yaml = blocks(START, "yaml")
                .get(0)
                .replace("/var/lib/concord", temporary.resolve("data").toString());
        Path file = Files.writeString(temporary.resolve("concord.yaml"), yaml);
        try (CacheManager manager =
                Caching.getCachingProvider().getCacheManager(URI.create("concord:file:" + file), null)) {
            String settings = manager.unwrap(ConcordCacheManager.class).describeSettings();
            assertThat(settings)
                    .contains("durability = fsync", "caches.default.max-entries = 50000", "time-to-live = 30m");
            manager.createCache("sessions.web", new MutableConfiguration<>()).put("k", "v");
        }
    }

    @Test
    void namedExamplesExist() throws IOException {
        String script = read(ROOT.resolve("examples/run"));
        Pattern named = Pattern.compile("examples/run ([a-z]+)");
        assertThat(pages().stream()
                        .flatMap(page -> named.matcher(read(ROOT.resolve(page))).results())
                        .map(found -> found.group(1))
                        .distinct())
                .hasSizeGreaterThan(4)
                .allMatch(name -> script.contains("  " + name + ") main="));
    }

    /** Every link must point to an existing file and heading. */
    @Test
    void linksResolve() throws IOException {
        Pattern link = Pattern.compile("\\]\\(([^)#:]*)(?:#([^)]*))?\\)");
        Stream<Path> ofFolders = Stream.of("addons", "internal", "release")
                .map(folder -> ROOT.resolve(folder).resolve("README.md"));
        try (Stream<Path> files =
                Stream.concat(ofFolders, Stream.concat(Files.list(ROOT), Files.walk(ROOT.resolve("docs"))))) {
            for (Path page :
                    files.filter(file -> file.toString().endsWith(".md")).toList()) {
                for (MatchResult found : link.matcher(read(page)).results().toList()) {
                    Path target = found.group(1).isEmpty()
                            ? page
                            : page.resolveSibling(found.group(1)).normalize();
                    assertThat(target).as("%s links to %s", page, found.group()).exists();
                    if (found.group(2) != null && target.toString().endsWith(".md")) {
                        assertThat(headings(target))
                                .as("%s links to %s", page, found.group())
                                .contains(found.group(2));
                    }
                }
            }
        }
    }

    private static List<String> headings(Path page) {
        return read(page)
                .lines()
                .filter(line -> line.startsWith("#"))
                .map(line -> line.replaceAll("^#+ +", "")
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\p{L}\\p{N} _-]", "")
                        .replace(' ', '-'))
                .toList();
    }

    @Test
    void theGateRunsTheTestCommandOfTheReadme() throws IOException {
        String gate = Files.readString(ROOT.resolve(".ci/run"));
        assertThat(gate).contains("mvn -B -ntp verify");
        assertThat(blocks("README.md", "sh")).anyMatch(block -> block.lines().anyMatch("mvn -B -ntp verify"::equals));
    }
}
