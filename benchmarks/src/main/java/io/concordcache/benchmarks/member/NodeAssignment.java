package io.concordcache.benchmarks.member;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The position, ports and directory of a member or client in its cluster.
 *
 * @param number the zero-based member index; for a client, the number of members
 * @param ports one free loopback port per member
 * @param directory an existing, empty directory for this member only
 */
public record NodeAssignment(int number, List<Integer> ports, Path directory) {
    public static final String HOST = "127.0.0.1";

    public NodeAssignment {
        ports = List.copyOf(ports);
    }

    public int members() {
        return ports.size();
    }

    public int port() {
        return ports.get(number);
    }

    /** Encodes this record as arguments for {@link MemberMain}. */
    public List<String> toArguments() {
        return List.of(String.valueOf(number), joined(ports), directory.toString());
    }

    public static NodeAssignment of(List<String> arguments) {
        return new NodeAssignment(
                Integer.parseInt(arguments.get(0)), numbers(arguments.get(1)), Path.of(arguments.get(2)));
    }

    private static String joined(List<Integer> ports) {
        return ports.stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    private static List<Integer> numbers(String joined) {
        return Arrays.stream(joined.split(",")).map(Integer::valueOf).toList();
    }
}
