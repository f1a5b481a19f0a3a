package io.concordcache.raft.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DurableFilesTest {
    @TempDir
    Path directory;

    /** Linux returns EINVAL for an fsync of /proc, as some network file systems do for their directories. */
    public static final class ProcSync {
        public static void main(String[] arguments) throws IOException {
            Path proc = Path.of("/proc");
            try (FileChannel channel = FileChannel.open(proc)) {
                channel.force(true);
            } catch (IOException e) {
                System.out.println(e.getMessage());
            }
            DurableFiles.syncDirectory(proc);
        }
    }

    @ParameterizedTest
    @Tag("system")
    @CsvSource({"en, Invalid argument", "fr, Argument invalide"})
    void skipsADirectoryWithoutFsyncInAnyLanguage(String language, String einval) throws Exception {
        Path output = directory.resolve("output");
        ProcessBuilder builder = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        ProcSync.class.getName())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        // glibc translates in any locale that is not named C, so an alias of C.utf8 saves compiling one.
        Files.createSymbolicLink(directory.resolve("en_US.utf8"), Path.of("/usr/lib/locale/C.utf8"));
        builder.environment()
                .putAll(Map.of("LOCPATH", directory.toString(), "LC_ALL", "en_US.utf8", "LANGUAGE", language));

        Process process = builder.start();
        try {
            assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        } finally {
            process.destroyForcibly();
        }

        assertThat(Files.readString(output)).contains(einval);
        assertThat(process.exitValue()).as(Files.readString(output)).isZero();
    }

    @Test
    void reportsOtherFailuresOfADirectory() {
        assertThatThrownBy(() -> DurableFiles.syncDirectory(directory.resolve("missing")))
                .isInstanceOf(NoSuchFileException.class);
    }
}
