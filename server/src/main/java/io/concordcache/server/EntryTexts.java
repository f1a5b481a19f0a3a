package io.concordcache.server;

import java.io.IOException;
import java.io.Reader;
import org.jspecify.annotations.Nullable;

/**
 * Takes a text apart into its JSON objects, which stand one in a line, over several lines, or in an array, as scripts and
 * other tools write them. Only as much is kept as one object has.
 */
final class EntryTexts {
    private static final int END = -1;

    private final Reader in;
    private int line = 1;
    private int first;
    private int depth;
    /** Whether the innermost open structure is an array. */
    private boolean isInArray;

    private boolean wantsComma;

    /** @param in left open */
    EntryTexts(Reader in) {
        this.in = in;
    }

    /** The line in which the last object began, from 1. */
    int line() {
        return first;
    }

    /**
     * The next object, or what stands in the place of one up to the end of its line; null at the end.
     *
     * @throws IllegalArgumentException if something between the objects is wrong; {@link #line} says where
     */
    @Nullable
    String next() throws IOException {
        for (int c = read(); c != END; c = read()) {
            first = c == '\n' ? line - 1 : line;
            if (c == '{') {
                require(!wantsComma, "a comma is missing before the object");
                wantsComma = isInArray;
                return object();
            } else if (c == '[' && !isInArray) {
                isInArray = true;
                wantsComma = false;
            } else if (c == ']' && isInArray) {
                isInArray = false;
                wantsComma = false;
            } else if (c == ',' && wantsComma) {
                wantsComma = false;
            } else if (!Character.isWhitespace(c)) {
                return rest(c);
            }
        }
        first = line;
        require(!isInArray, "the list is cut off: its ] is missing");
        return null;
    }

    private int read() throws IOException {
        int c = in.read();
        if (c == '\n') {
            line++;
        }
        return c;
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }

    private String rest(int begin) throws IOException {
        StringBuilder text = new StringBuilder().append((char) begin);
        for (int c = read(); c != END && c != '\n'; c = read()) {
            text.append((char) c);
        }
        return text.toString().strip();
    }

    /** Up to the bracket that ends it, or to where it can be none any more. */
    private String object() throws IOException {
        StringBuilder text = new StringBuilder("{");
        depth = 1;
        boolean isInText = false;
        int before = '{';
        int arrays = 0;
        while (depth > 0) {
            int c = read();
            // A string spans no lines, and an object nests only as a value or in an array: otherwise this one was cut
            // off.
            boolean expectsValue = before == ':' || (arrays > 0 && (before == '[' || before == ','));
            if (c == END || (isInText && c == '\n') || (!isInText && c == '{' && !expectsValue)) {
                break;
            }
            text.append((char) c);
            if (isInText) {
                if (c == '\\') {
                    text.append((char) read());
                } else if (c == '"') {
                    isInText = false;
                }
            } else if (c == '"') {
                isInText = true;
            } else if (c == '{') {
                depth++;
            } else if (c == '}') {
                depth--;
            } else if (c == '[') {
                arrays++;
            } else if (c == ']') {
                arrays--;
            }
            before = Character.isWhitespace(c) ? before : c;
        }
        return text.toString();
    }
}
