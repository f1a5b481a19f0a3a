package io.concordcache.raft.tls;

import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Decodes text files as editors and shells save them: UTF-8, or UTF-16 as on Windows, with or without a byte order
 * mark. The mark is stripped.
 */
public final class TextFile {
    /** The message for text that is not {@linkplain Content#isDecoded decoded}; it follows the location. */
    public static final String NOT_UTF_8 = "is not UTF-8; save the file as UTF-8";

    private static final char REPLACEMENT = '\uFFFD';
    private static final char MARK = '\uFEFF';
    private static final int MARK_BYTES = 2;

    private TextFile() {}

    /**
     * The text of a file whose comments may be in a legacy encoding such as Windows-1252.
     *
     * @param text with a replacement character for the bytes that are not UTF-8
     * @param hasReplacements whether there were such bytes
     */
    public record Content(String text, boolean hasReplacements) {
        /** Whether this part of the text is exactly what the file says. Check every part that is not a comment. */
        public boolean isDecoded(String part) {
            return !hasReplacements || part.indexOf(REPLACEMENT) < 0;
        }
    }

    /**
     * Decodes a file that has comments. It does not guess a code page, because a wrong guess would change names and paths.
     *
     * @throws CharacterCodingException if the file is malformed UTF-16
     */
    public static Content decodeLeniently(byte[] bytes) throws CharacterCodingException {
        try {
            return new Content(decode(bytes), false);
        } catch (CharacterCodingException e) {
            if (!encoding(bytes).equals(StandardCharsets.UTF_8)) {
                throw e;
            }
            return new Content(withoutMark(new String(bytes, StandardCharsets.UTF_8)), true);
        }
    }

    /** Replaces each no-break space, as in text copied from a web page, with a space. */
    public static String withPlainSpaces(String text) {
        return text.replace('\u00A0', ' ').replace('\u2007', ' ').replace('\u202F', ' ');
    }

    /** Decodes these bytes; returns an empty string for none. */
    public static String decode(byte[] bytes) throws CharacterCodingException {
        return withoutMark(
                encoding(bytes).newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
    }

    private static String withoutMark(String text) {
        return !text.isEmpty() && text.charAt(0) == MARK ? text.substring(1) : text;
    }

    /**
     * Opens a text file for streaming; the caller closes it. Reading throws a {@link CharacterCodingException} on
     * malformed input.
     *
     * @throws IOException if the file does not exist or cannot be read
     */
    public static BufferedReader open(Path file) throws IOException {
        InputStream in = new BufferedInputStream(Files.newInputStream(file));
        try {
            in.mark(MARK_BYTES);
            byte[] start = in.readNBytes(MARK_BYTES);
            in.reset();
            BufferedReader text =
                    new BufferedReader(new InputStreamReader(in, encoding(start).newDecoder()));
            text.mark(1);
            if (text.read() != MARK) {
                text.reset();
            }
            return text;
        } catch (IOException e) {
            in.close();
            throw e;
        }
    }

    /** Uses the byte order mark. Without one, UTF-16 shows as a zero byte beside a leading ASCII character. */
    private static Charset encoding(byte[] start) {
        int first = start.length < MARK_BYTES ? 0 : start[0] & 0xff;
        int second = start.length < MARK_BYTES ? 0 : start[1] & 0xff;
        if ((first == 0xff && second == 0xfe) || (first != 0 && second == 0)) {
            return StandardCharsets.UTF_16LE;
        }
        return (first == 0xfe && second == 0xff) || (first == 0 && second != 0)
                ? StandardCharsets.UTF_16BE
                : StandardCharsets.UTF_8;
    }
}
