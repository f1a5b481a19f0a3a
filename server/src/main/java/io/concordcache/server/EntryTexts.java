package io.concordcache.server;

import java.io.IOException;
import java.io.Reader;
import org.jspecify.annotations.Nullable;

/**
 * Splits a stream into its JSON objects, which may be one per line, span several lines, or be elements of an array.
 * Buffers only one object at a time.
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

    /** Does not close the reader. */
    EntryTexts(Reader in) {
        this.in = in;
    }

    /** Returns the line, counted from 1, on which the last object began. */
    int line() {
        return first;
    }

    /**
     * Returns the next object, the rest of the line if something else is there, or null at the end of the input.
     *
     * @throws IllegalArgumentException if the syntax between objects is invalid; {@link #line} says where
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
        require(!isInArray, "the array is truncated: its ] is missing");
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

    /** Reads up to the closing brace, or to the point where the object turns out to be truncated. */
    private String object() throws IOException {
        StringBuilder text = new StringBuilder("{");
        depth = 1;
        boolean isInString = false;
        int before = '{';
        int arrays = 0;
        while (depth > 0) {
            int c = read();
            // A string cannot span lines, and an object nests only as a value or in an array. Otherwise this one is
            // truncated.
            boolean expectsValue = before == ':' || (arrays > 0 && (before == '[' || before == ','));
            if (c == END || (isInString && c == '\n') || (!isInString && c == '{' && !expectsValue)) {
                break;
            }
            text.append((char) c);
            if (isInString) {
                if (c == '\\') {
                    text.append((char) read());
                } else if (c == '"') {
                    isInString = false;
                }
            } else if (c == '"') {
                isInString = true;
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
