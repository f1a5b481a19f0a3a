package io.concordcache.raft.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;

/**
 * Decodes text files: in the encoding of their byte order mark, and otherwise as UTF-8. SnakeYAML's reader does that
 * for any text. It guesses no code page, because a wrong guess would change names and paths.
 */
public final class TextFile {
    /** The message for text that is not {@linkplain #isDecoded decoded}; it follows the location. */
    public static final String NOT_UTF_8 = "is not UTF-8; save the file as UTF-8";

    private TextFile() {}

    /** Opens a file for streaming; the caller closes it. Malformed input throws a {@link CharacterCodingException}. */
    public static Reader open(Path file) throws IOException {
        return new YamlUnicodeReader(Files.newInputStream(file));
    }

    /**
     * Decodes a file whose comments may be in a legacy encoding such as Windows-1252. Malformed input becomes
     * replacement characters, so check every part that is not a comment with {@link #isDecoded}.
     */
    public static String decode(byte[] bytes) {
        // The reader would pad an empty UTF-16LE file with zeros, and take it for UTF-32.
        byte[] padded = Arrays.copyOf(bytes, bytes.length + 1);
        padded[bytes.length] = '\n';
        try (YamlUnicodeReader reader = new YamlUnicodeReader(new ByteArrayInputStream(padded))) {
            var _ = reader.read(new char[0]); // reads the mark only; more would throw on such a comment
            return new String(bytes, reader.getEncoding()).replaceFirst("^\uFEFF", "");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Whether the text has no replacement character, and no zero as UTF-16 without a byte order mark leaves. */
    public static boolean isDecoded(String text) {
        return text.indexOf('\uFFFD') < 0 && text.indexOf('\0') < 0;
    }

    /** Replaces each no-break space, as in text copied from a web page, with a space. */
    public static String withPlainSpaces(String text) {
        return text.replace('\u00A0', ' ').replace('\u2007', ' ').replace('\u202F', ' ');
    }
}
