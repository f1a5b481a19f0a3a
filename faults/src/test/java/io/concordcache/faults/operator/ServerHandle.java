package io.concordcache.faults.operator;

import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * One {@code concord server} process.
 *
 * @param logOffset where its output begins in the log, which it shares with earlier processes of the member
 */
record ServerHandle(Member member, Process process, Path log, long logOffset) {
    static final String TAIL_SEPARATOR = " | ";

    private static final int TAIL_LINES = 3;

    String name() {
        return member.name();
    }

    AdminClient admin() {
        return new AdminClient(member);
    }

    String output() {
        try {
            return Files.readString(log, StandardCharsets.ISO_8859_1).substring((int) logOffset);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String outputTail() {
        List<String> lines = output().lines().toList();
        return String.join(TAIL_SEPARATOR, lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size()));
    }
}
