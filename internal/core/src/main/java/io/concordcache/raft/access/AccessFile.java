package io.concordcache.raft.access;

import io.concordcache.raft.core.value.Role;
import io.concordcache.raft.store.StartException;
import io.concordcache.raft.tls.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads {@link Grants}. A line grants roles for caches, or names the hash of a token:
 *
 * <pre>
 * certificate  app.example   read,write   orders-*   # a comment
 * token        nightly-job   read         "price list"
 * sha256       nightly-job   1ecba9d13cfab962155c4fa2539820844a0daf19b8f7ed3dc020d7a1196b2774
 * </pre>
 *
 * <p>Cache names may contain commas, spaces and {@code #}. A pattern that looks like a list is therefore taken literally, with a
 * warning: splitting {@code tenant,*} would grant all caches.
 */
final class AccessFile {
    private static final Logger LOG = LoggerFactory.getLogger(AccessFile.class);
    private static final String FORMS = "write 'certificate NAME ROLES CACHES', 'token NAME ROLES CACHES' or"
            + " 'sha256 NAME HASH', where ROLES are some of read,write,admin and CACHES is a name, with * for any"
            + " characters";

    private static final Pattern SPACES = Pattern.compile("[\\h\\s]++");
    private static final Pattern ASCII_SPACES = Pattern.compile("\\s++");
    private static final Pattern ROLES_END = Pattern.compile("(?<![,\\h\\s])[\\h\\s]");
    private static final Pattern QUOTED = Pattern.compile("(?:\"([^\"]++)\"|'([^']++)')(?:\\h++#.*)?", Pattern.DOTALL);
    private static final Pattern COMMENT = Pattern.compile("\\h#++(?:\\h|$)");
    /** The default cache name of an annotated method has commas here. */
    private static final Pattern PARAMETERS = Pattern.compile("\\([^()\\h]*+\\)");

    private static final Pattern AMBIGUOUS_PATTERN = Pattern.compile("^[#']|[\\h\\p{Cc}\\p{Cf},;|\"“”„‘’]");
    private static final Pattern COMMON_NAME = Pattern.compile(Grants.COMMON_NAME + "[^=,]++");
    private static final Pattern UNLIKELY_NAME = Pattern.compile("[=,;\"'“”]|^(?:dns|ip):|^\\*$");

    private final Path file;
    private final Consumer<String> warnings;
    private final Map<String, List<Grants.Grant>> certificates = new HashMap<>();
    private final Map<String, Token> tokens = new HashMap<>();
    private final Map<String, List<Grants.Grant>> toTokens = new HashMap<>();
    private final Map<String, Integer> firstLineOfToken = new LinkedHashMap<>();
    private int lineNumber;

    private AccessFile(Path file, Consumer<String> warnings) {
        this.file = file;
        this.warnings = warnings;
    }

    /**
     * Reads the file, and logs a warning for each line that may not mean what its author intended.
     *
     * @throws StartException naming the file, the line and the problem
     */
    static Grants read(Path file) {
        try {
            return parse(file, Files.readAllBytes(file), warning -> LOG.warn("access: {}", warning));
        } catch (IOException e) {
            throw new StartException("access.file cannot be read: " + e, e);
        }
    }

    /** As {@link #read}, for a file with this content. */
    static Grants parse(Path file, byte[] bytes, Consumer<String> warnings) {
        return new AccessFile(file, warnings).grants(TextFile.decode(bytes));
    }

    private Grants grants(String content) {
        for (String line : content.lines().toList()) {
            lineNumber++;
            try {
                line(strip(line));
            } catch (IllegalArgumentException e) {
                throw new StartException(file + ":" + lineNumber + " " + e.getMessage() + "; " + FORMS, e);
            }
        }
        firstLineOfToken.forEach((holder, number) -> {
            if (!tokens.containsKey(holder)) {
                String shown = LogEscaper.escape(holder);
                throw new StartException(file + ":" + number + " grants roles to the token " + shown
                        + ", but the file has no line 'sha256 " + shown + " HASH'");
            }
        });
        return new Grants(certificates, tokens, toTokens);
    }

    private void line(String line) {
        if (line.isEmpty() || line.startsWith("#")) {
            return;
        }
        try {
            entry(line, SPACES);
        } catch (IllegalArgumentException e) {
            try {
                entry(line, ASCII_SPACES); // a name may contain a no-break space
            } catch (IllegalArgumentException again) {
                e.addSuppressed(again);
                throw e;
            }
        }
    }

    /** Changes nothing if it throws. */
    private void entry(String line, Pattern separator) {
        String[] kindAndRest = firstWord(line, separator);
        String[] nameAndRest = firstWord(kindAndRest[1], separator);
        String name = requireDecoded(nameAndRest[0]);
        String rest = nameAndRest[1];
        switch (requireDecoded(kindAndRest[0]).toLowerCase(Locale.ROOT)) {
            case "certificate" -> {
                String lowerCase = name.toLowerCase(Locale.ROOT);
                grant(certificates, lowerCase, rest);
                if (!COMMON_NAME.matcher(lowerCase).matches()
                        && UNLIKELY_NAME.matcher(lowerCase).find()) {
                    warn("takes '" + LogEscaper.escape(name)
                            + "' literally as the name of one certificate; write one host"
                            + " name, IP address or common name per line, without quotes");
                }
            }
            case "token" -> {
                grant(toTokens, name, rest);
                firstLineOfToken.putIfAbsent(name, lineNumber);
            }
            case "sha256" -> hash(name, rest);
            default -> throw new IllegalArgumentException("begins with '" + LogEscaper.escape(kindAndRest[0]) + "'");
        }
    }

    private void hash(String name, String text) {
        String[] hashAndRest = firstWord(text, SPACES);
        if (text.isEmpty() || !(hashAndRest[1].isEmpty() || hashAndRest[1].startsWith("#"))) {
            throw new IllegalArgumentException("must have a token name and one hash");
        }
        Token token = Token.ofHash(hashAndRest[0]);
        if (tokens.containsKey(name)) {
            throw new IllegalArgumentException("names the token " + LogEscaper.escape(name) + " for the second time");
        }
        if (tokens.values().stream().anyMatch(token::is)) {
            throw new IllegalArgumentException("repeats the hash of an earlier line");
        }
        tokens.put(name, token);
    }

    private void grant(Map<String, List<Grants.Grant>> to, String name, String text) {
        String[] rolesAndRest = firstWord(text, ROLES_END);
        if (rolesAndRest[1].isEmpty()) {
            throw new IllegalArgumentException("is incomplete");
        }
        Grants.Grant grant = new Grants.Grant(roles(rolesAndRest[0]), pattern(rolesAndRest[1]));
        to.computeIfAbsent(name, unknown -> new ArrayList<>()).add(grant);
    }

    private static Set<Role> roles(String list) {
        Set<Role> roles = EnumSet.noneOf(Role.class);
        for (String word : requireDecoded(list).split(",", -1)) {
            roles.add(
                    switch (strip(word).toLowerCase(Locale.ROOT)) {
                        case "read" -> Role.READ;
                        case "write" -> Role.WRITE;
                        case "admin" -> Role.ADMIN;
                        default ->
                            throw new IllegalArgumentException(
                                    "has the unknown role '" + LogEscaper.escape(strip(word)) + "'");
                    });
        }
        return roles;
    }

    private String pattern(String text) {
        Matcher quoted = QUOTED.matcher(text);
        if (quoted.matches()) {
            return requireDecoded(quoted.group(text.startsWith("\"") ? 1 : 2));
        }
        Matcher comment = COMMENT.matcher(text);
        String pattern = requireDecoded(comment.find() ? strip(text.substring(0, comment.start())) : text);
        if (AMBIGUOUS_PATTERN
                .matcher(PARAMETERS.matcher(pattern).replaceAll("()"))
                .find()) {
            warn("takes '" + LogEscaper.escape(pattern)
                    + "' literally as one cache name or pattern; write one per line, roles as"
                    + " 'read,write' and a comment after ' # ', or put the name in double quotes if it is correct");
        }
        return pattern;
    }

    private static String requireDecoded(String text) {
        if (!TextFile.isDecoded(text)) {
            throw new IllegalArgumentException(TextFile.NOT_UTF_8);
        }
        return text;
    }

    private void warn(String problem) {
        warnings.accept(file + ":" + lineNumber + " " + problem);
    }

    /** The text before the first separator, and the text after it, which may be empty. */
    private static String[] firstWord(String text, Pattern separator) {
        String[] parts = separator.split(text, 2);
        return new String[] {parts[0], parts.length == 1 ? "" : strip(parts[1])};
    }

    /** Also strips no-break spaces, but keeps those inside. */
    private static String strip(String text) {
        String plain = TextFile.withPlainSpaces(text);
        int start = plain.length() - plain.stripLeading().length();
        return text.substring(start, start + plain.strip().length());
    }
}
