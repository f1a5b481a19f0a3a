package io.concordcache.server;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.MalformedJsonException;
import io.concordcache.admin.EntryText;
import io.concordcache.raft.core.value.CacheDefinition;
import java.io.EOFException;
import java.io.FilterReader;
import java.io.IOException;
import java.io.LineNumberReader;
import java.io.Reader;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the entries of an import one at a time. They are JSON objects that follow each other, or the elements of an
 * array.
 *
 * <p>A strict {@link JsonReader} accepts only one top-level value, so each of those gets its own.
 */
final class EntryReader {
    private final LineNumberReader text;
    private final CacheDefinition cache;
    private final EntryText.@Nullable KeyType keyType;

    /** The reader of the array that is open. */
    private @Nullable JsonReader array;

    private int line;

    /** Does not close the text. {@link EntryLine#read} explains the other arguments. */
    EntryReader(Reader text, CacheDefinition cache, EntryText.@Nullable KeyType keyType) {
        this.text = new LineNumberReader(text);
        this.cache = cache;
        this.keyType = keyType;
    }

    /** Returns the line, counted from 1, on which the last entry or error began. */
    int line() {
        return line;
    }

    /**
     * Returns the next entry, or null at the end of the text.
     *
     * @param unknownField receives the name of each field that is skipped
     * @throws IllegalArgumentException if it is not a valid entry of the cache; {@link #line} says where
     */
    @Nullable
    EntryLine next(Consumer<String> unknownField) throws IOException {
        while (array == null || !hasElement(array)) {
            array = null;
            int first = peekAfterWhitespace();
            if (first < 0) {
                return null;
            }
            line = text.getLineNumber() + 1;
            JsonReader value = new JsonReader(new SingleCharacters(text));
            value.setStrictness(Strictness.STRICT);
            if (first != '[') {
                return read(value, unknownField);
            }
            value.beginArray();
            array = value;
        }
        return read(array, unknownField);
    }

    private int peekAfterWhitespace() throws IOException {
        int next;
        do {
            text.mark(2); // a line break may be two characters
            next = text.read();
        } while (Character.isWhitespace(next));
        text.reset();
        return next;
    }

    private boolean hasElement(JsonReader elements) throws IOException {
        try {
            boolean hasNext = elements.hasNext();
            line = text.getLineNumber() + 1;
            return hasNext;
        } catch (EOFException e) {
            throw new IllegalArgumentException("the array is truncated: its ] is missing", e);
        } catch (MalformedJsonException e) {
            line = text.getLineNumber() + 1;
            throw new IllegalArgumentException(
                    "invalid JSON array: a comma is missing or extra, or an element is not an object", e);
        }
    }

    private EntryLine read(JsonReader in, Consumer<String> unknownField) throws IOException {
        try {
            return EntryLine.read(in, cache, keyType, unknownField);
        } catch (EOFException | MalformedJsonException e) {
            if (e instanceof EOFException || String.valueOf(e.getMessage()).startsWith("Unterminated string")) {
                throw new IllegalArgumentException("invalid JSON object: it is truncated", e);
            }
            String field = in.getPath().replaceFirst("^\\$(\\[\\d+])?\\.?", "");
            throw new IllegalArgumentException(
                    "invalid JSON object: missing or unexpected quote, comma, colon or bracket"
                            + (field.isEmpty() ? "" : ", at or after '" + field + "'"),
                    e);
        }
    }

    /** Keeps a {@link JsonReader} from reading ahead, which would advance the line number and take the next value. */
    private static final class SingleCharacters extends FilterReader {
        SingleCharacters(Reader text) {
            super(text);
        }

        @Override
        public int read(char[] buffer, int offset, int length) throws IOException {
            int next = in.read();
            if (next < 0) {
                return next;
            }
            buffer[offset] = (char) next;
            return 1;
        }
    }
}
