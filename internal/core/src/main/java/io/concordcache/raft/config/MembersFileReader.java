package io.concordcache.raft.config;

import io.concordcache.raft.store.Member;
import io.concordcache.raft.tls.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Reads {@code members.file}: one or more members per line; {@code #} starts a comment. */
final class MembersFileReader {
    private MembersFileReader() {}

    /**
     * Reads the file, tolerating the encodings and no-break spaces that editors produce.
     *
     * @throws IllegalArgumentException if it is unreadable, malformed or empty; the message says where
     */
    static List<Member> read(Path file) {
        List<Member> members = new ArrayList<>();
        int number = 0;
        try {
            String content = TextFile.decode(Files.readAllBytes(file));
            for (String line : TextFile.withPlainSpaces(content).lines().toList()) {
                number++;
                for (String word : line.replaceFirst("#.*", "").split("[,\\s]+", -1)) {
                    if (!TextFile.isDecoded(word)) {
                        throw new IllegalArgumentException(MessageText.quote(word) + " " + TextFile.NOT_UTF_8);
                    }
                    if (!word.isEmpty()) {
                        members.add(Member.parse(word));
                    }
                }
            }
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "the file " + file
                            + (Files.exists(file) ? " cannot be read: " + e.getMessage() : " does not exist"),
                    e);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("line " + number + " of " + file + ": " + e.getMessage(), e);
        }
        if (members.isEmpty()) {
            throw new IllegalArgumentException("the file " + file + " names no members; write host:port, one per line");
        }
        return members;
    }
}
