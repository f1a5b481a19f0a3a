package io.concordcache.raft.link;

import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import org.jspecify.annotations.Nullable;

/** Attributes the log indexes in the responses on one link to the history that its member has pushed. Confined to the reader thread. */
public final class LinkHistory {
    private static final long NO_INDEX = -1;

    /** Is called before the response is delivered, and must not block. */
    public interface Listener {
        /** A member has reported that its log has reached an index. */
        void onReported(Response.History history, long index);

        /**
         * A member has served a read or write at an index.
         *
         * @param history null until the member has pushed one
         */
        void onServed(Response.@Nullable History history, long index);
    }

    private final Listener listener;
    private Response.@Nullable History history;

    LinkHistory(Listener listener) {
        this.listener = listener;
    }

    void onPush(Response message) {
        if (message instanceof Response.History next && (history == null || next.index() >= history.index())) {
            history = next;
            listener.onReported(next, next.index());
        } else if (message instanceof Response.Position position && history != null) {
            listener.onReported(history, Math.max(history.index(), position.lastIndex()));
        }
    }

    void onResponse(Request request, Response response) {
        // The index of a forwarded write or a fence may be in an epoch that this member has not reached.
        long index =
                request instanceof Request.Forward || request instanceof Request.Fence ? NO_INDEX : indexOf(response);
        if (index != NO_INDEX) {
            listener.onServed(history, history == null ? index : Math.max(history.index(), index));
        }
    }

    private static long indexOf(Response response) {
        if (response instanceof Response.Appended appended) {
            return appended.index();
        } else if (response instanceof Response.AppendedAndRead both) {
            return both.appended().index();
        } else if (response instanceof Response.Entries entries) {
            return entries.upTo();
        } else if (response instanceof Response.ConditionalEntries conditional) {
            return conditional.entries().upTo();
        } else if (response instanceof Response.CacheList list) {
            return list.index();
        }
        return response instanceof Response.Shard shard ? shard.index() : NO_INDEX;
    }
}
