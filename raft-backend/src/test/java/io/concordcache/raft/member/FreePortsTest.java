package io.concordcache.raft.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FreePortsTest {
    private static final Pattern BINDS_PORT_ZERO = Pattern.compile("(?<!silent = |taken = )new ServerSocket\\(\\s*0");

    @Test
    void aReservedBlockIsNotHandedOut() throws IOException {
        try (FreePorts.Block one = FreePorts.reserveBlock();
                FreePorts.Block other = FreePorts.reserveBlock()) {
            assertThat(one.first()).isNotEqualTo(other.first());
            assertThat(FreePorts.ports(20)).doesNotHaveDuplicates().doesNotContain(one.first(), other.first());
        }
    }

    @Test
    void noTestOfAnyModuleBindsPortZeroOnlyForItsNumber() {
        List<Path> sources =
                testSources(Path.of("").toAbsolutePath().getParent().toFile()).toList();

        assertThat(sources).anyMatch(source -> source.endsWith("TckCluster.java"));
        assertThat(sources.stream().filter(FreePortsTest::bindsWithoutAccepting))
                .as("use FreePorts; name a socket that stays open and never accepts 'silent' or 'taken'")
                .isEmpty();
    }

    private static boolean bindsWithoutAccepting(Path source) {
        String text = contentOf(source.toFile(), StandardCharsets.UTF_8);
        return text.contains("ServerSocket") && BINDS_PORT_ZERO.matcher(text).find() && !text.contains(".accept()");
    }

    private static Stream<Path> testSources(File file) {
        File[] children = file.listFiles(
                (parent, name) -> !name.startsWith(".") && !name.equals("target") && !name.equals("main"));
        return children == null
                ? Stream.of(file.toPath()).filter(path -> path.toString().endsWith(".java"))
                : Stream.of(children).flatMap(FreePortsTest::testSources);
    }
}
