package io.concordcache.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.access.AccessFileWatcher;
import io.concordcache.raft.config.ServerSettings;
import io.concordcache.raft.config.SettingsLoader;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.tls.TestCa;
import io.concordcache.raft.tls.TlsSettings;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the server accepts the commands, files and URIs that the manual shows. */
@Tag("slow")
class ManualTest {
    static final Path ROOT = Path.of("").toAbsolutePath().getParent();
    private static final Pattern COMMAND =
            Pattern.compile("(?:^|`|bin/)concord ((?:server|[a-z]+) [^`\n]*[^`\n&|]|status)", Pattern.MULTILINE);
    private static final Pattern STORE = Pattern.compile("concord:local\\?[^`\"\\s]+");
    private static final Pattern BLOCK = Pattern.compile("```(\\w+)\n(.*?)```", Pattern.DOTALL);

    private static List<String> pages() throws IOException {
        List<String> texts = new ArrayList<>();
        try (Stream<Path> files = Stream.concat(Files.list(ROOT), Files.list(ROOT.resolve("docs")))) {
            for (Path page : files.filter(file -> file.toString().endsWith(".md"))
                    .filter(file -> !file.endsWith("CHANGELOG.md"))
                    .toList()) {
                texts.add(Files.readString(page).replace("\\\n", ""));
            }
        }
        return texts;
    }

    private static List<String> found(Pattern pattern, int group) throws IOException {
        return pages().stream()
                .flatMap(page -> pattern.matcher(page).results())
                .map(match -> match.group(group).strip())
                .distinct()
                .toList();
    }

    /** Returns the code block of a page that starts with this text. */
    static String block(String page, String language, String start) throws IOException {
        for (MatchResult each :
                BLOCK.matcher(Files.readString(ROOT.resolve(page))).results().toList()) {
            if (each.group(1).equals(language) && each.group(2).startsWith(start)) {
                return each.group(2);
            }
        }
        throw new AssertionError(page + " has no such block");
    }

    @Test
    void eachCommandParses() throws IOException {
        List<String> commands = found(COMMAND, 1).stream()
                .filter(command -> !command.equals("cache alter")) // a name, not a command
                .toList();
        assertThat(commands).hasSizeGreaterThan(15).allSatisfy(command -> {
            String line = command.replace("$members", "a1=127.0.0.1:7801").replace("$i", "1");
            assertThat(Main.commandLine().parseArgs(line.split("\\s+")).errors())
                    .isEmpty();
        });
    }

    @Test
    void eachStoreUriParses() throws IOException {
        assertThat(found(STORE, 0))
                .isNotEmpty()
                .allSatisfy(uri -> assertThat(new SettingsLoader(Map.of(), Map.of())
                                .load(URI.create(uri), getClass().getClassLoader(), null)
                                .node())
                        .isInstanceOf(uri.contains("servers=") ? ClientSettings.class : MemberSettings.class));
    }

    @Test
    void theFilesOfTheSecurityPageProtectAServer(@TempDir Path directory) throws Exception {
        TestCa authority = new TestCa("authority");
        TlsSettings tls = authority.write(directory, authority.issue("a", "127.0.0.1"));
        Path access = Files.writeString(directory.resolve("access"), block("docs/security.md", "text", "# WHO"));
        String yaml = block("docs/security.md", "yaml", "tls:")
                .replace("/etc/concord/tls/certificate.pem", String.valueOf(tls.certificate()))
                .replace("/etc/concord/tls/key.pem", String.valueOf(tls.key()))
                .replace("/etc/concord/tls/authority.pem", String.valueOf(tls.trust()))
                .replace("/etc/concord/access", access.toString());
        Path file = Files.writeString(directory.resolve("concord.yaml"), yaml);
        MemberSettings member = ServerSettings.load(new SettingsLoader(Map.of(), Map.of()), file.toString(), Map.of())
                .member();
        assertThat(Objects.requireNonNull(member.security().tls()).hasCertificate())
                .isTrue();
        assertThat(AccessFileWatcher.open(
                        Objects.requireNonNull(member.security().accessFile())))
                .isNotNull();
    }
}
