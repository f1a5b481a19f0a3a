package io.concordcache.raft.cluster;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Command lines for child JVMs, which inherit the JIT and GC options of the test JVM ({@code test.jvm.tuning} in the POM). */
public final class Jvm {
    /** What the manual recommends against the JVM's warnings about Ratis. */
    private static final List<String> ACCESS =
            List.of("--sun-misc-unsafe-memory-access=allow", "--enable-native-access=ALL-UNNAMED");

    private Jvm() {}

    /** The inherited options. */
    public static List<String> tuning() {
        return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> option.startsWith("-XX:TieredStopAtLevel")
                        || option.equals("-XX:+UseSerialGC")
                        || option.equals("-XX:+UseTransparentHugePages"))
                .toList();
    }

    /** A mutable list of the launcher, the options above and these arguments. */
    public static List<String> command(String... arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(tuning());
        command.addAll(ACCESS);
        command.addAll(List.of(arguments));
        return command;
    }
}
