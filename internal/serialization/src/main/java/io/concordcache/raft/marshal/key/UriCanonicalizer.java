package io.concordcache.raft.marshal.key;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Canonicalizes the text of URIs: {@link URI#equals} ignores case in the scheme, the host and percent escapes. */
final class UriCanonicalizer {
    private static final Pattern ESCAPES = Pattern.compile("(%[0-9a-fA-F]{2})+");

    /** Returns the canonical text, or the argument if it is not a valid URI. */
    static String canonical(String text) {
        URI uri;
        try {
            uri = new URI(text);
        } catch (URISyntaxException e) {
            return text;
        }
        StringBuilder out = new StringBuilder();
        append(out, "", lower(uri.getScheme()), ":");
        if (uri.isOpaque()) {
            out.append(uri.getRawSchemeSpecificPart());
        } else if (uri.getHost() == null) {
            append(out, "//", uri.getRawAuthority(), "");
            append(out, "", uri.getRawPath(), "");
            append(out, "?", uri.getRawQuery(), "");
        } else {
            out.append("//");
            append(out, "", uri.getRawUserInfo(), "@");
            append(out, "", lower(uri.getHost()), "");
            append(out, ":", uri.getPort() < 0 ? null : Integer.toString(uri.getPort()), "");
            append(out, "", uri.getRawPath(), "");
            append(out, "?", uri.getRawQuery(), "");
        }
        append(out, "#", uri.getRawFragment(), "");
        return ESCAPES.matcher(out)
                .replaceAll((MatchResult escape) -> escape.group().toUpperCase(Locale.ROOT));
    }

    private static @Nullable String lower(@Nullable String text) {
        return text == null ? null : text.toLowerCase(Locale.ROOT);
    }

    private static void append(StringBuilder out, String before, @Nullable String part, String after) {
        if (part != null) {
            out.append(before).append(part).append(after);
        }
    }

    private UriCanonicalizer() {}
}
