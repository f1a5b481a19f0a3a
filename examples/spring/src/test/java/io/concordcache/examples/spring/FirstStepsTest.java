package io.concordcache.examples.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.member.FreePorts;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the manual's commands for three servers and an application verbatim in a shell, on free ports. */
@Tag("system")
class FirstStepsTest {
    private static final Path ROOT = Path.of("").toAbsolutePath().getParent().getParent();
    private static final Pattern SECTION = Pattern.compile("\n## Three servers.*?(?=\n## |\\z)", Pattern.DOTALL);
    private static final Pattern BLOCK = Pattern.compile("```sh\n(.*?)```", Pattern.DOTALL);
    private static final List<String> PORTS = List.of("7801", "7802", "7803", "7804", "7901", "7902", "7903", "8080");
    private static final String END = "that was all";

    private final List<String> said = new ArrayList<>();

    private final List<String> free =
            FreePorts.ports(PORTS.size()).stream().map(String::valueOf).toList();

    /** Returns the commands that a reader would type, except for the build, which has already run. */
    private List<String> typed(String manual, Path directory) {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        List<String> blocks = new ArrayList<>();
        for (MatchResult block : BLOCK.matcher(manual).results().toList()) {
            String text = block.group(1)
                    .replaceAll("(?m)^mvn .*$", "")
                    .replace(
                            "examples/run spring",
                            java + " -cp '" + System.getProperty("java.class.path") + "' "
                                    + Application.class.getName())
                    .replace("790$i", "$(echo 7901 7902 7903 | cut -d' ' -f$i)") // in the loop
                    .replace("curl ", "curl -sS -w '\\n' ")
                    .replace("/tmp/concord", directory.toString());
            for (int i = 0; i < PORTS.size(); i++) {
                text = text.replaceAll("\\b" + PORTS.get(i) + "\\b", free.get(i));
            }
            blocks.add(text);
        }
        return blocks;
    }

    private static String firstSteps() throws IOException {
        return SECTION.matcher(Files.readString(ROOT.resolve("docs/getting-started.md")))
                .results()
                .findFirst()
                .orElseThrow()
                .group();
    }

    /** Reads the output of the shell and its children until the given number of lines have matched. */
    private void await(BufferedReader out, String like, int times) throws IOException {
        Pattern pattern = Pattern.compile(like);
        int left = times;
        while (left > 0) {
            String line = out.readLine();
            assertThat(line).as("the end instead of %s, after %s", like, said).isNotNull();
            said.add(line);
            left -= pattern.matcher(line).find() ? 1 : 0;
        }
    }

    private static void end(Process shell) {
        shell.descendants().forEach(ProcessHandle::destroyForcibly);
        shell.destroyForcibly();
    }

    @Test
    @Timeout(300)
    void threeServersAndAnApplication(@TempDir Path directory) throws Exception {
        List<String> blocks = typed(firstSteps(), directory.resolve("concord"));
        assertThat(blocks).hasSize(4);
        List<String> byHand = typed(Files.readString(ROOT.resolve("docs/admin.md")), directory.resolve("concord"));
        Process shell = new ProcessBuilder("bash")
                .directory(ROOT.toFile())
                .redirectErrorStream(true)
                .start();
        // Otherwise reading would block forever if the expected output never appears.
        CompletableFuture.delayedExecutor(4, TimeUnit.MINUTES).execute(() -> end(shell));
        try (PrintWriter in = new PrintWriter(shell.outputWriter(StandardCharsets.UTF_8), true);
                BufferedReader out = shell.inputReader(StandardCharsets.UTF_8)) {
            in.println(blocks.get(0));
            await(out, "^serving cluster 'concord' as a[123]=.*: 3 members, leader a[123]$|^administered at http", 6);
            in.println(blocks.get(1));
            await(out, "^serving http://127.0.0.1:\\d+/quotes/tea", 1);
            said.clear();
            in.println(blocks.get(2) + "\necho " + END);
            await(out, "^" + END + "$", 1);
            assertThat(said)
                    .anySatisfy(line -> assertThat(line).isEqualTo("{\"item\":\"coffee\",\"price\":6}"))
                    .anySatisfy(line -> assertThat(line).isEqualTo("France"))
                    .anySatisfy(line -> assertThat(line).contains("\"key\":\"coffee\"", "\"version\":"))
                    .anySatisfy(line -> assertThat(line).contains("\"healthy\":true", "\"quorum\":true"))
                    .anySatisfy(line -> assertThat(line).containsPattern("a1 .*(leader|follower)"));
            said.clear();
            in.println(byHand.get(0) + "\necho " + END);
            await(out, "^" + END + "$", 1);
            assertThat(said)
                    .anySatisfy(line -> assertThat(line).contains("\"key\":\"17\"", "\"value\":\"shipped\""))
                    .anySatisfy(line -> assertThat(line).startsWith("concord_member_serving{"));
            List<String> newcomer = byHand.get(1).lines().toList();
            assertThat(newcomer).hasSize(3);
            in.println(newcomer.get(0));
            await(out, "waits to be added", 1);
            for (String change : newcomer.subList(1, 3)) {
                said.clear();
                in.println(change + "\necho " + END);
                await(out, "^" + END + "$", 1);
                assertThat(said).noneSatisfy(line -> assertThat(line).containsIgnoringCase("error"));
            }
            in.println(blocks.get(3) + "\necho " + END);
            await(out, "^" + END + "$", 1);
            assertThat(directory.resolve("concord")).doesNotExist();
        } finally {
            end(shell);
            assertThat(shell.waitFor(60, TimeUnit.SECONDS)).isTrue();
        }
    }
}
