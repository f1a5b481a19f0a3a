package io.concordcache.benchmarks;

import java.util.List;

/** The JVM configuration of a Concord server. */
public final class ServerJvm {
    /** The JVM options that {@code bin/concord} uses for a server. */
    public static final List<String> OPTIONS = List.of(
            "-XX:MaxGCPauseMillis=50",
            "-XX:+UnlockExperimentalVMOptions",
            "-XX:G1NewSizePercent=1",
            "-XX:G1MixedGCCountTarget=32");

    private ServerJvm() {}
}
