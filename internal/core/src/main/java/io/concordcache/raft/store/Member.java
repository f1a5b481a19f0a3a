package io.concordcache.raft.store;

import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The identity and address of a cluster member. Immutable.
 *
 * @param id its id in the Raft group: its {@link #name}, plus an incarnation suffix if it rejoined after losing its
 *     data directory
 * @param host the host name or IP address at which others reach it
 * @param port from 1 to 65535, or 0 for a single node that does not listen
 */
public record Member(String id, String host, int port) {
    private static final Pattern TEXT = Pattern.compile(
            "(?:(?<id>[A-Za-z0-9._:-]{1,128})=)?(?:\\[(?<v6>[0-9a-fA-F:.]+)]|(?<host>[^\\s:/=\\[\\]]+)):(?<port>\\d{1,5})");
    private static final int MAX_PORT = 65_535;
    /** Separates the name from the incarnation suffix; not allowed in configured ids. */
    private static final char INCARNATION_SEPARATOR = '+';

    private static final Pattern CONTROL = Pattern.compile("\\p{Cc}");
    private static final int LONGEST_SHOWN = 100;

    public Member {
        if (port < 0 || port > MAX_PORT) {
            throw notAPort(port);
        }
    }

    /**
     * Parses {@code id=host:port}, or {@code host:port}, which is then also the id. An IPv6 address must be in
     * brackets.
     *
     * @throws IllegalArgumentException if the text has neither form
     */
    public static Member parse(String text) {
        Matcher found = TEXT.matcher(text.strip());
        if (!found.matches()) {
            throw new IllegalArgumentException(
                    "'" + sanitize(text)
                            + "' is not a valid member address; use host:port or id=host:port, for example cache-1.example:7800");
        }
        String host = found.group("v6") == null ? found.group("host") : found.group("v6");
        int port = Integer.parseInt(found.group("port"));
        if (port == 0) {
            throw notAPort(port);
        }
        String id = found.group("id");
        return new Member(id == null ? address(host, port) : id, host, port);
    }

    private static IllegalArgumentException notAPort(int port) {
        return new IllegalArgumentException("port must be from 1 to " + MAX_PORT + ", not " + port);
    }

    private static String sanitize(String text) {
        String start = text.length() > LONGEST_SHOWN ? text.substring(0, LONGEST_SHOWN) + "…" : text;
        return CONTROL.matcher(start).replaceAll("?");
    }

    /** Returns the configured name, which is the same for all incarnations of this member. */
    public String name() {
        return nameOf(id);
    }

    /** Returns the name part of a member id. */
    public static String nameOf(String id) {
        int end = id.indexOf(INCARNATION_SEPARATOR);
        return end < 0 ? id : id.substring(0, end);
    }

    /**
     * Returns whether this is a later incarnation: the member rejoined under a new id after losing its data directory.
     */
    public boolean isLaterIncarnation() {
        return id.indexOf(INCARNATION_SEPARATOR) >= 0;
    }

    /**
     * Returns a new incarnation of this member.
     *
     * @param number identifies the incarnation
     */
    public Member nextIncarnation(int number) {
        return new Member(name() + INCARNATION_SEPARATOR + HexFormat.of().toHexDigits(number), host, port);
    }

    /** Returns {@code host:port}. */
    public String address() {
        return address(host, port);
    }

    private static String address(String host, int port) {
        return host.indexOf(':') >= 0 ? "[" + host + "]:" + port : host + ":" + port;
    }

    /** Returns this member in the syntax of {@link #parse}. */
    @Override
    public String toString() {
        return id.equals(address()) ? id : id + "=" + address();
    }
}
