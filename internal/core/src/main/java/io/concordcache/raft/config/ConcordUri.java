package io.concordcache.raft.config;

import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A parsed cache manager URI.
 *
 * @param kind the form of the URI
 * @param location the decoded file path or resource name; empty for {@link Kind#LOCAL}
 * @param query the settings in its query
 */
record ConcordUri(Kind kind, String location, List<RawValue> query) {
    static final String SCHEME = "concord";
    static final String FORMS =
            "concord:local, concord:file:PATH (or file:PATH, or jar:…!/NAME), concord:classpath:NAME"
                    + " or concord://HOST:PORT,HOST:PORT, each optionally with settings as ?key=value&…";

    private static final String LOCAL = "local";
    private static final String FILE = "file:";
    private static final String JAR = "jar:";
    private static final String CLASSPATH = "classpath:";
    private static final String SERVERS = "//";
    private static final Pattern DRIVE = Pattern.compile("/[A-Za-z]:");
    private static final Pattern DRIVE_AS_HOST = Pattern.compile("//[A-Za-z]:/");

    enum Kind {
        LOCAL,
        FILE,
        /** The location is a jar URL, which frameworks pass for a resource. */
        JAR,
        CLASSPATH,
        /** The location is a list of servers. */
        SERVERS
    }

    /** @throws ConfigurationException if the URI has none of the forms */
    static ConcordUri parse(URI uri) {
        boolean isOwn = SCHEME.equalsIgnoreCase(uri.getScheme());
        if (!isOwn && !uri.toString().startsWith(FILE) && !uri.toString().startsWith(JAR)) {
            if (uri.toString().endsWith(".xml")) {
                throw new ConfigurationException("the cache manager's URI " + show(uri)
                        + " is not a Concord URI, and its file" + ConfigFile.NOT_XML);
            }
            throw new ConfigurationException(
                    "the cache manager's URI " + show(uri) + " is not a Concord URI; write " + FORMS);
        }
        if (uri.getRawFragment() != null) {
            throw new ConfigurationException("the cache manager's URI " + show(uri)
                    + " has a fragment (#), which is not supported; write %23 for a # in a path or value");
        }
        String rest = isOwn ? uri.getRawSchemeSpecificPart() : uri.toString();
        int mark = rest.indexOf('?');
        String target = mark < 0 ? rest : rest.substring(0, mark);
        List<RawValue> query = mark < 0 ? List.of() : query(uri, rest.substring(mark + 1));
        if (target.equals(LOCAL)) {
            return new ConcordUri(Kind.LOCAL, "", query);
        }
        if (target.startsWith(FILE)) {
            return new ConcordUri(Kind.FILE, file(uri, target.substring(FILE.length())), query);
        }
        if (target.startsWith(JAR) && !isOwn) {
            return new ConcordUri(Kind.JAR, target, query);
        }
        if (target.startsWith(CLASSPATH)) {
            return new ConcordUri(Kind.CLASSPATH, resource(uri, target.substring(CLASSPATH.length())), query);
        }
        if (target.startsWith(SERVERS)) {
            return new ConcordUri(Kind.SERVERS, servers(uri, target.substring(SERVERS.length())), query);
        }
        throw new ConfigurationException(
                "the cache manager's URI " + show(uri) + " has an unknown form; write " + FORMS);
    }

    /**
     * Returns the location of a {@link Kind#FILE} in the syntax of a file system. URIs put a slash before a drive
     * letter (RFC 8089, E.2), which Windows rejects in a path. {@code Path.of(URI)} handles that, but does not accept
     * relative paths.
     */
    String pathIn(FileSystem fileSystem) {
        boolean hasDrives = fileSystem.getSeparator().equals("\\");
        return hasDrives && DRIVE.matcher(location).lookingAt() ? location.substring(1) : location;
    }

    private static String file(URI uri, String encoded) {
        String path = encoded;
        if (encoded.startsWith("//")) {
            // An empty authority, as in file:///etc/concord.yaml, or a drive in its place, as in
            // file://C:/concord.yaml.
            path = encoded.substring(DRIVE_AS_HOST.matcher(encoded).lookingAt() ? 1 : 2);
            if (!path.startsWith("/")) {
                throw new ConfigurationException("the cache manager's URI " + show(uri)
                        + " names a file on another host; write concord:file:PATH with the path of a local file");
            }
        }
        if (path.isEmpty()) {
            throw new ConfigurationException("the cache manager's URI " + show(uri)
                    + " names no file; write concord:file:PATH, for example concord:file:conf/concord.yaml");
        }
        return decode(uri, path);
    }

    private static String servers(URI uri, String list) {
        String trimmed = list.endsWith("/") ? list.substring(0, list.length() - 1) : list;
        if (trimmed.isEmpty() || trimmed.indexOf('/') >= 0) {
            throw new ConfigurationException(
                    "the cache manager's URI " + show(uri)
                            + " names no servers; write concord://HOST:PORT,HOST:PORT, followed only by an optional ?key=value");
        }
        return decode(uri, trimmed);
    }

    private static String resource(URI uri, String encoded) {
        String name = encoded.startsWith("/") ? encoded.substring(1) : encoded;
        if (name.isEmpty()) {
            throw new ConfigurationException("the cache manager's URI " + show(uri)
                    + " names no resource; write concord:classpath:NAME, for example"
                    + " concord:classpath:concord.yaml");
        }
        return decode(uri, name);
    }

    private static List<RawValue> query(URI uri, String query) {
        Map<String, RawValue> values = new LinkedHashMap<>();
        for (String pair : query.isEmpty() ? new String[0] : query.split("&", -1)) {
            int equals = pair.indexOf('=');
            if (equals < 1) {
                throw new ConfigurationException("the query of the cache manager's URI " + show(uri) + " contains "
                        + MessageText.quote(pair) + "; write key=value, separated by &, and %26 for a literal &");
            }
            String key = decode(uri, pair.substring(0, equals));
            String text = decode(uri, pair.substring(equals + 1));
            if (values.put(key, new RawValue(key, text, Origin.QUERY)) != null) {
                throw new ConfigurationException("the query of the cache manager's URI gives " + MessageText.quote(key)
                        + " more than once; keep one");
            }
        }
        return new ArrayList<>(values.values());
    }

    /** Decodes as in RFC 3986, where a plus stays a plus, and rejects invalid UTF-8. */
    private static String decode(URI uri, String encoded) {
        String decoded;
        try {
            decoded = URLDecoder.decode(encoded.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) { // java.net.URI allows a bare % in an IPv6 address
            throw new ConfigurationException(
                    "the cache manager's URI " + show(uri) + " has a % without two hex digits; write %25", e);
        }
        if (decoded.indexOf('\uFFFD') >= 0) {
            throw new ConfigurationException(
                    "the cache manager's URI " + show(uri) + " is not UTF-8 after percent-decoding");
        }
        return decoded;
    }

    /** Formats the URI without its query, which may contain a secret. */
    private static String show(@Nullable URI uri) {
        String text = String.valueOf(uri);
        int mark = text.indexOf('?');
        return MessageText.quote(mark < 0 ? text : text.substring(0, mark) + "?…");
    }
}
