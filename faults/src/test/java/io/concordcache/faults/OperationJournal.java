package io.concordcache.faults;

import io.concordcache.raft.history.Op;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Records one worker's requests and responses in a file that survives a crash. A write is logged with {@code >} before
 * it is sent. Its result follows as {@link Op}s, or as {@code x BEGAN ENDED} if it had no effect. A write followed by
 * {@code ?} or by nothing has an unknown outcome. {@code !} marks a violation, and {@code +} a near-cache hit.
 * Lines are written whole, so only the last can be torn. Not thread-safe.
 */
final class OperationJournal implements AutoCloseable {
    private final OutputStream out;

    OperationJournal(Path file) {
        try {
            out = Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Records writes that are about to be sent. */
    void begins(List<Op> ops) {
        write(ops.stream().map(op -> ">" + op + "\n").collect(Collectors.joining()));
    }

    void done(List<Op> ops) {
        write(ops.stream().map(op -> op + "\n").collect(Collectors.joining()));
    }

    void notDone(long began, long ended) {
        write("x " + began + " " + ended + "\n");
    }

    void unknown(long began, long ended) {
        write("? " + began + " " + ended + "\n");
    }

    void nearCacheHit(String call) {
        write("+ " + call + "\n");
    }

    void violation(String what) {
        write("! " + what.replace('\n', ' ') + "\n");
    }

    private void write(String lines) {
        try {
            out.write(lines.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        try {
            out.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Receives a journal's records. */
    interface Reader {
        /** Receives a completed operation, or one whose outcome will remain unknown. */
        void operation(Op op);

        /**
         * Receives a failed call.
         *
         * @param known whether it certainly had no effect
         */
        void callFailed(boolean known, long began, long ended);

        default void nearCacheHit(String call) {}

        void violation(String what);
    }

    /** Reads a journal incrementally while it is being written. */
    static final class Tail {
        private final Path file;
        private final Reader reader;
        private final List<Op> open = new ArrayList<>();
        private long position;

        Tail(Path file, Reader reader) {
            this.file = file;
            this.reader = reader;
        }

        /** Passes all new complete lines to the reader. */
        void read() {
            byte[] news;
            try (InputStream in = Files.newInputStream(file)) {
                in.skipNBytes(position);
                news = in.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            int from = 0;
            for (int i = 0; i < news.length; i++) {
                if (news[i] == '\n') {
                    line(new String(news, from, i - from, StandardCharsets.UTF_8));
                    from = i + 1;
                }
            }
            position += from;
        }

        private void line(String line) {
            char first = line.charAt(0);
            if (first == '>') {
                open.add(Op.parse(line.substring(1)));
            } else if (first == '+') {
                reader.nearCacheHit(line.substring(2));
            } else if (first == '!') {
                reader.violation(line.substring(2));
            } else if (first == '?' || first == 'x') {
                String[] words = line.split(" ");
                if (first == '?') {
                    open.forEach(reader::operation);
                }
                open.clear();
                reader.callFailed(first == 'x', Long.parseLong(words[1]), Long.parseLong(words[2]));
            } else {
                open.clear();
                reader.operation(Op.parse(line));
            }
        }

        /** Stops waiting for the responses of these operations, and reports their outcome as unknown. */
        void giveUp(Predicate<Op> which) {
            List<Op> some = open.stream().filter(which).toList();
            some.forEach(reader::operation);
            open.removeAll(some);
        }
    }
}
