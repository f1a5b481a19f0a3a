package io.concordcache.raft.history;

import java.util.Locale;

/**
 * One operation on one key, as its caller saw it. A multi-key operation has one {@code Op} per key, all with the same
 * {@code call}.
 *
 * <p>The text form is {@code session kind key began ended outcome}, followed by the known fields among {@code value=
 * expected= ttl= found= version= index= call= level=}. Fields contain no spaces. Examples: {@code s1 put k 10 25 ok
 * value=7 version=12}, {@code s2 get k 30 31 ok found=7}. An empty {@code found=} means that the entry was absent.
 *
 * @param session the caller; a session has one operation in flight at a time
 * @param key {@link #ALL} for a clear
 * @param began the invocation time; all times use the same clock
 * @param ended the response time, or {@link #NEVER} if the outcome is unknown
 * @param value the value to store; empty to remove
 * @param expected the expected value of a {@link Kind#REPLACE}, or the expected version of a {@link Kind#CAS}
 * @param ttl the TTL in the clock's unit; 0 for no expiry
 * @param found the value seen; empty if absent, null if not returned
 * @param version the version read or written; 0 if unknown
 * @param index the log index of a write, or the index at which a read was served; 0 if unknown
 * @param call shared by the operations of one multi-key call; otherwise 0
 */
public record Op(
        String session,
        Kind kind,
        String key,
        long began,
        long ended,
        Outcome outcome,
        String value,
        String expected,
        long ttl,
        String found,
        long version,
        long index,
        long call,
        Level level) {
    public static final String ALL = "*";
    public static final long NEVER = Long.MAX_VALUE;
    static final String NOTHING = "";

    /** The type of operation. A failed remove found no entry. */
    public enum Kind {
        GET,
        PUT,
        PUT_IF_ABSENT,
        REMOVE,
        REPLACE,
        CAS,
        TOUCH,
        CLEAR
    }

    /**
     * {@code FAILED} means that the condition did not hold; requests known not to have executed are omitted from
     * histories. An {@code UNKNOWN} operation takes effect at any time after it began, or never.
     */
    public enum Outcome {
        OK,
        FAILED,
        UNKNOWN
    }

    /** A read's consistency level. {@code COPY} is a near-cache hit with bounded staleness. */
    public enum Level {
        LINEARIZABLE,
        SESSION,
        EVENTUAL,
        COPY
    }

    public Op {
        if (ended < began) {
            throw new IllegalArgumentException("ended before it began: " + key + " " + began + " " + ended);
        }
        if ((outcome == Outcome.UNKNOWN) != (ended == NEVER)) {
            throw new IllegalArgumentException(
                    "an operation has an end time if and only if its outcome is known: " + key + " " + began);
        }
        if (outcome == Outcome.FAILED && (kind == Kind.GET || kind == Kind.PUT || kind == Kind.CLEAR)) {
            throw new IllegalArgumentException("an unconditional operation cannot fail: " + kind + " of " + key);
        }
    }

    /** Returns an operation that has been invoked but has no response yet. */
    public static Op begun(String session, Kind kind, String key, long began) {
        return new Op(
                session,
                kind,
                key,
                began,
                NEVER,
                Outcome.UNKNOWN,
                NOTHING,
                NOTHING,
                0,
                null,
                0,
                0,
                0,
                Level.LINEARIZABLE);
    }

    public static Op parse(String line) {
        String[] words = line.split(" ");
        Op op = begun(words[0], Kind.valueOf(words[1].toUpperCase(Locale.ROOT)), words[2], Long.parseLong(words[3]))
                .ended(
                        words[4].equals("-") ? NEVER : Long.parseLong(words[4]),
                        Outcome.valueOf(words[5].toUpperCase(Locale.ROOT)));
        for (int i = 6; i < words.length; i++) {
            int equals = words[i].indexOf('=');
            op = op.with(words[i].substring(0, equals), words[i].substring(equals + 1));
        }
        return op;
    }

    /** Returns a copy with the named optional field set. */
    public Op with(String field, Object to) {
        String text = to.toString();
        return new Op(
                session,
                kind,
                key,
                began,
                ended,
                outcome,
                field.equals("value") ? text : value,
                field.equals("expected") ? text : expected,
                field.equals("ttl") ? Long.parseLong(text) : ttl,
                field.equals("found") ? text : found,
                field.equals("version") ? Long.parseLong(text) : version,
                field.equals("index") ? Long.parseLong(text) : index,
                field.equals("call") ? Long.parseLong(text) : call,
                field.equals("level") ? Level.valueOf(text.toUpperCase(Locale.ROOT)) : level);
    }

    public Op ended(long at, Outcome as) {
        return between(began, at, as);
    }

    Op between(long from, long until, Outcome as) {
        return new Op(session, kind, key, from, until, as, value, expected, ttl, found, version, index, call, level);
    }

    boolean isRead() {
        return kind == Kind.GET;
    }

    /** Whether this operation never changes the state. */
    boolean isPure() {
        return isRead() || outcome == Outcome.FAILED;
    }

    boolean isUnknown() {
        return outcome == Outcome.UNKNOWN;
    }

    /** Whether this operation may store a value. */
    boolean stores() {
        return !isPure() && !value.equals(NOTHING);
    }

    boolean concerns(String which) {
        return key.equals(which) || key.equals(ALL);
    }

    /** Whether this ended before the other began. */
    boolean isBefore(Op other) {
        return ended < other.began;
    }

    @Override
    public String toString() {
        StringBuilder line = new StringBuilder(session)
                .append(' ')
                .append(lower(kind))
                .append(' ')
                .append(key)
                .append(' ')
                .append(began)
                .append(' ')
                .append(ended == NEVER ? "-" : ended)
                .append(' ')
                .append(lower(outcome));
        add(line, "value", value.equals(NOTHING) ? null : value);
        add(line, "expected", expected.equals(NOTHING) ? null : expected);
        add(line, "ttl", ttl == 0 ? null : ttl);
        add(line, "found", found);
        add(line, "version", version == 0 ? null : version);
        add(line, "index", index == 0 ? null : index);
        add(line, "call", call == 0 ? null : call);
        add(line, "level", level == Level.LINEARIZABLE ? null : lower(level));
        return line.toString();
    }

    private static String lower(Enum<?> name) {
        return name.name().toLowerCase(Locale.ROOT);
    }

    private static void add(StringBuilder line, String field, Object value) {
        if (value != null) {
            line.append(' ').append(field).append('=').append(value);
        }
    }
}
