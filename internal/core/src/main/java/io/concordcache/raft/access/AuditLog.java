package io.concordcache.raft.access;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs administrative actions and denied requests, one line each. Thread-safe. */
public final class AuditLog {
    /** Name of the logger. */
    public static final String NAME = "concord.audit";

    private static final Logger LOG = LoggerFactory.getLogger(NAME);

    private AuditLog() {}

    /**
     * Writes a line.
     *
     * @param who the caller, as {@link Grants#name} returns it
     * @param from the caller's address
     * @param result "done", or "failed: " and the reason
     */
    public static void log(String who, String from, String what, String result) {
        LOG.info(
                "who=\"{}\" from=\"{}\" what=\"{}\" result=\"{}\"",
                LogEscaper.escape(who),
                LogEscaper.escape(from),
                LogEscaper.escape(what),
                LogEscaper.escape(result));
    }
}
