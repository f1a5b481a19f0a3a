package io.concordcache.spring;

import io.concordcache.raft.config.ConfigurationException;
import io.concordcache.raft.store.StartException;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;

/** Reports why Concord prevents an application from starting, and the remedy, instead of a stack trace. */
public final class ConcordFailureAnalyzer implements FailureAnalyzer {
    /** Separates the problem from the remedy in Concord's messages. */
    private static final String REMEDY = "; ";

    /** A quoted value of the user, which may contain the separator; or the separator. */
    private static final Pattern VALUE_OR_REMEDY = Pattern.compile("\\B'[^']*'|" + REMEDY + "(?=.)");

    /** For Spring. */
    public ConcordFailureAnalyzer() {}

    /** Returns null if Concord did not cause the failure. */
    @Override
    public @Nullable FailureAnalysis analyze(Throwable failure) {
        for (Throwable each = failure; each != null; each = each.getCause()) {
            if (each instanceof ConfigurationException || each instanceof StartException) {
                return analysis(String.valueOf(each.getMessage()), each);
            }
        }
        return null;
    }

    private static FailureAnalysis analysis(String message, Throwable cause) {
        int end = VALUE_OR_REMEDY
                .matcher(message)
                .results()
                .filter(match -> match.group().equals(REMEDY))
                .mapToInt(MatchResult::start)
                .findFirst()
                .orElse(-1);
        String what = end < 0 ? message : message.substring(0, end);
        String remedy = end < 0
                ? cause instanceof StartException start && start.isNoServer()
                        ? "Start the servers, correct concord.servers, or set concord.start-without-servers=true."
                        : "Change the properties concord.* of the application."
                : sentence(message.substring(end + REMEDY.length()));
        return new FailureAnalysis("Concord cannot start: " + what, remedy, cause);
    }

    private static String sentence(String text) {
        return text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1);
    }
}
