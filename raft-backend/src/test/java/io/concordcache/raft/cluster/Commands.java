package io.concordcache.raft.cluster;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Runs operating system commands, and checks the prerequisites of fault tests. */
public final class Commands {
    private Commands() {}

    /** Signals a missing tool or privilege. */
    public static final class MissingException extends RuntimeException {
        private static final long serialVersionUID = 1;

        MissingException(String what) {
            super(what);
        }
    }

    public static String run(List<String> command) {
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (process.waitFor() != 0) {
                throw new IllegalStateException(String.join(" ", command) + ": " + said.strip());
            }
            return said;
        } catch (IOException e) {
            throw new MissingException("fault tests need the command " + command.get(0) + ": " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    public static String run(String... command) {
        return run(List.of(command));
    }

    /** Checks that all required tools are installed, and that the user is root on Linux. */
    public static void check() {
        List<String> missing = new ArrayList<>();
        for (String tool : List.of("ip", "tc", "iptables", "mount", "umount", "kill", "python3", "gcc")) {
            boolean there = Arrays.stream(
                            System.getenv().getOrDefault("PATH", "").split(":"))
                    .anyMatch(directory -> Files.isExecutable(Path.of(directory, tool)));
            if (!there) {
                missing.add(tool);
            }
        }
        if (!missing.isEmpty()) {
            throw new MissingException(
                    "missing: " + String.join(", ", missing)
                            + "; required by fault tests (Debian: apt-get install iproute2 iptables mount procps python3 gcc libc6-dev)");
        }
        try {
            if (!Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0)) {
                throw new MissingException("fault tests need root to partition networks and mount disks");
            }
        } catch (IOException | UnsupportedOperationException e) {
            throw new MissingException("fault tests need Linux: " + e.getMessage());
        }
    }
}
