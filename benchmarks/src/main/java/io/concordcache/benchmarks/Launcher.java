package io.concordcache.benchmarks;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Knows how the JVMs of each system are started. Their class paths are that of the driver, or what the build wrote for a module.
 *
 * @param peers the folder of the peers
 * @param cores for each JVM of a cluster
 */
record Launcher(Path peers, Cores cores) {
    private static final String HEAP = "1g";

    /** What {@code bin/concord} gives a server. */
    private static final List<String> SERVER_OPTIONS = List.of(
            "-XX:MaxGCPauseMillis=50",
            "-XX:+UnlockExperimentalVMOptions",
            "-XX:G1NewSizePercent=1",
            "-XX:G1MixedGCCountTarget=32");

    /** A member in an application, with more arguments for its JVM. */
    Node.Launch member(Candidate candidate, String heap, List<String> more) throws FailedException {
        List<String> arguments =
                Stream.concat(candidate.jvmArguments().stream(), more.stream()).toList();
        return new Node.Launch(candidate.subject(), classPath(candidate), arguments, heap, cores);
    }

    /** A member that serves clients alone. Concord has a program for it. */
    Node.Launch server(Candidate candidate) throws FailedException {
        return server(candidate, HEAP);
    }

    /** As {@link #server(Candidate)}, with this argument of {@code -Xmx}. */
    Node.Launch server(Candidate candidate, String heap) throws FailedException {
        if (candidate != Candidate.CONCORD) {
            return member(candidate, heap, List.of());
        }
        String classPath = peers.resolveSibling("target").resolve("classes")
                + File.pathSeparator
                + built("Concord's server", peers.resolve("../../server"));
        return new Node.Launch(candidate.server(), classPath, SERVER_OPTIONS, heap, cores);
    }

    /** An application that is a client of members. */
    Node.Launch client(Candidate candidate) throws FailedException {
        return new Node.Launch(candidate.client(), classPath(candidate), candidate.jvmArguments(), HEAP, cores);
    }

    /** A member whose entries are sessions of Spring Session, by this adapter of the module for them. */
    Node.Launch sessions(Candidate candidate, String adapter) throws FailedException {
        return new Node.Launch(
                "io.concordcache.benchmarks.sessions." + adapter,
                built("Spring Session", peers.resolve("sessions")),
                candidate.jvmArguments(),
                HEAP,
                cores);
    }

    private String classPath(Candidate candidate) throws FailedException {
        return candidate.module().isEmpty()
                ? System.getProperty("java.class.path")
                : built(candidate.title(), peers.resolve(candidate.module()));
    }

    private static String built(String title, Path module) throws FailedException {
        Path target = module.resolve("target").normalize();
        Path file = target.resolve("class-path");
        if (!Files.exists(file)) {
            throw new FailedException(title + " is not built: there is no " + file);
        }
        try {
            return target.resolve("classes")
                    + File.pathSeparator
                    + Files.readString(file).strip();
        } catch (IOException e) {
            throw new FailedException("cannot read " + file + ": " + e.getMessage());
        }
    }

    /** The version in the name of its jar, if there is one. */
    String version(Candidate candidate) {
        try {
            Matcher version = Pattern.compile(
                            "[/\\\\]" + Pattern.quote(candidate.artifact()) + "([0-9][^/\\\\]*?)\\.jar")
                    .matcher(classPath(candidate));
            return version.find() ? version.group(1) : "";
        } catch (FailedException e) {
            return "";
        }
    }
}
