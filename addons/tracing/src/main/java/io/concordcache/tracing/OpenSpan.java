package io.concordcache.tracing;

import io.concordcache.raft.log.Causes;
import io.concordcache.raft.store.OutcomeUnknownException;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.Tracing;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.context.Context;
import org.jspecify.annotations.Nullable;

/** A started span. */
record OpenSpan(Span span, Context context) implements Tracing.Step {
    static final AttributeKey<Long> COMMANDS = AttributeKey.longKey("concord.commit.commands");
    static final AttributeKey<Long> LOG_INDEX = AttributeKey.longKey("concord.log.index");
    static final AttributeKey<String> STATUS = AttributeKey.stringKey("db.response.status_code");
    static final AttributeKey<String> ERROR_TYPE = AttributeKey.stringKey("error.type");

    private static final int MAX_CAUSES = 16;

    @Override
    @SuppressWarnings("MustBeClosedChecker") // closed by the caller
    public Tracing.Scope enter() {
        return context.makeCurrent()::close;
    }

    /** Returns the context in the format of {@link TraceContext}. */
    @Override
    public String toSend() {
        return TraceContext.write(context);
    }

    @Override
    public void appended(int commands, long index) {
        span.setAttribute(COMMANDS, commands).setAttribute(LOG_INDEX, index);
    }

    @Override
    public void end(@Nullable Throwable failure) {
        if (failure != null) {
            failed(failure);
        }
        span.end();
    }

    /** Records only the store's own messages, because others may contain keys and values. */
    private void failed(Throwable failure) {
        StoreException known = storeCause(failure);
        if (known == null) {
            Throwable cause = Causes.of(failure);
            span.setStatus(StatusCode.ERROR)
                    .setAttribute(ERROR_TYPE, cause.getClass().getName());
            return;
        }
        String status = status(known);
        span.setStatus(StatusCode.ERROR, String.valueOf(known.getMessage()))
                .setAttribute(STATUS, status)
                .setAttribute(ERROR_TYPE, status);
    }

    private static @Nullable StoreException storeCause(Throwable failure) {
        Throwable cause = failure;
        for (int depth = 0; depth < MAX_CAUSES && cause != null; depth++) {
            if (cause instanceof StoreException known) {
                return known;
            }
            cause = cause.getCause();
        }
        return null;
    }

    private static String status(StoreException failure) {
        if (failure instanceof RequestRejectedException rejected) {
            return rejected.reason().name();
        }
        return failure instanceof OutcomeUnknownException ? "OUTCOME_UNKNOWN" : "UNAVAILABLE";
    }
}
