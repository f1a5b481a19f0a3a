package io.concordcache.benchmarks;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Builds the JVM configuration for each system. The class path is either the driver's or the one that the build wrote
 * for a module.
 *
 * @param peers the directory of the peer modules
 * @param cores the cores for each JVM of a cluster
 */
record LaunchConfigFactory(Path peers, CpuAffinity cores) {
    private static final String HEAP = "1g";

    /** Configures an embedded member, with additional JVM arguments. */
    NodeProcess.Launch member(SystemUnderTest candidate, String heap, List<String> more)
            throws BenchmarkFailedException {
        List<String> arguments = Stream.concat(candidate.jvmArguments(heap).stream(), more.stream())
                .toList();
        return new NodeProcess.Launch(candidate.subject(), classPath(candidate), arguments, heap, cores);
    }

    /** Configures a client application. */
    NodeProcess.Launch client(SystemUnderTest candidate) throws BenchmarkFailedException {
        return new NodeProcess.Launch(
                candidate.client(), classPath(candidate), candidate.jvmArguments(HEAP), HEAP, cores);
    }

    private String classPath(SystemUnderTest candidate) throws BenchmarkFailedException {
        return candidate.module().isEmpty()
                ? System.getProperty("java.class.path")
                : built(candidate.title(), peers.resolve(candidate.module()));
    }

    private static String built(String title, Path module) throws BenchmarkFailedException {
        Path target = module.resolve("target").normalize();
        Path file = target.resolve("class-path");
        if (!Files.exists(file)) {
            throw new BenchmarkFailedException(title + " is not built: there is no " + file);
        }
        try {
            return target.resolve("classes")
                    + File.pathSeparator
                    + Files.readString(file).strip();
        } catch (IOException e) {
            throw new BenchmarkFailedException("cannot read " + file + ": " + e.getMessage());
        }
    }

    /** Describes each of the systems except Concord. */
    List<String> peerConfigurations(List<SystemUnderTest> systems) {
        return systems.stream()
                .filter(system -> system != SystemUnderTest.CONCORD)
                .map(system -> system.configuration(version(system)))
                .toList();
    }

    /** Returns the version in the system's jar name, or an empty string. */
    String version(SystemUnderTest candidate) {
        try {
            return JarVersions.find(candidate.artifact(), classPath(candidate));
        } catch (BenchmarkFailedException e) {
            return "";
        }
    }
}
