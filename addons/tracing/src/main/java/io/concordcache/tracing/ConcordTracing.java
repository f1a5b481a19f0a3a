package io.concordcache.tracing;

import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.Tracing;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.ContextKey;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Records a store's operations as OpenTelemetry spans. {@code docs/tracing.md} lists the spans and their attributes,
 * which never contain keys or values. Install it with {@link io.concordcache.raft.store.CacheStore#trace}; obtain a
 * cache manager's store with {@code manager.unwrap(StoreHolder.class).store()}. Thread-safe.
 */
public final class ConcordTracing implements Tracing {
    static final AttributeKey<String> SYSTEM = AttributeKey.stringKey("db.system.name");
    static final AttributeKey<String> OPERATION = AttributeKey.stringKey("db.operation.name");
    static final AttributeKey<String> COLLECTION = AttributeKey.stringKey("db.collection.name");
    static final AttributeKey<String> SERVER_ADDRESS = AttributeKey.stringKey("server.address");
    static final AttributeKey<Long> SERVER_PORT = AttributeKey.longKey("server.port");
    static final AttributeKey<Boolean> HIT = AttributeKey.booleanKey("concord.cache.hit");
    static final AttributeKey<Long> HITS = AttributeKey.longKey("concord.cache.hits");
    static final AttributeKey<Long> MISSES = AttributeKey.longKey("concord.cache.misses");
    private static final String CONCORD = "concord";
    private static final ContextKey<CurrentCall> CALLED = ContextKey.named("concord-call");

    private final Tracer tracer;

    /** The current cache call of a thread. */
    private record CurrentCall(Span span, boolean many) {}

    private ConcordTracing(Tracer tracer) {
        this.tracer = tracer;
    }

    /**
     * Returns an instance that reports to this OpenTelemetry, under the instrumentation scope {@code io.concordcache}.
     */
    public static ConcordTracing of(OpenTelemetry openTelemetry) {
        return new ConcordTracing(openTelemetry.getTracer("io.concordcache"));
    }

    private record ContextPlace(Context context) implements Place {
        Span span() {
            return Span.fromContext(context);
        }

        @Override
        public void logged(long index) {
            span().setAttribute(OpenSpan.LOG_INDEX, index);
        }
    }

    @Override
    public @Nullable Place here() {
        Context here = Context.current();
        return Span.fromContext(here).getSpanContext().isSampled() ? new ContextPlace(here) : null;
    }

    @Override
    @SuppressWarnings("MustBeClosedChecker") // closed by the caller
    public Scope nowhere() {
        return Context.root().makeCurrent()::close;
    }

    private SpanBuilder span(String name, SpanKind kind) {
        return tracer.spanBuilder(name).setSpanKind(kind).setAttribute(SYSTEM, CONCORD);
    }

    @Override
    public Tracing.Step call(String operation, String cache) {
        Span span = span("cache." + operation, SpanKind.CLIENT)
                .setAttribute(OPERATION, operation)
                .setAttribute(COLLECTION, cache)
                .startSpan();
        CurrentCall called = new CurrentCall(span, operation.endsWith("All"));
        return new OpenSpan(span, Context.current().with(span).with(CALLED, called));
    }

    @Override
    public void found(int hits, int misses) {
        CurrentCall called = Context.current().get(CALLED);
        if (called != null && called.many) {
            called.span.setAttribute(HITS, hits).setAttribute(MISSES, misses);
        } else if (called != null) {
            called.span.setAttribute(HIT, hits > 0);
        }
    }

    @Override
    public Tracing.Step commit(List<Place> callers, int commands) {
        Context parent = ((ContextPlace) callers.get(0)).context;
        SpanBuilder builder =
                span("concord.commit", SpanKind.INTERNAL).setParent(parent).setAttribute(OpenSpan.COMMANDS, commands);
        SpanContext of = Span.fromContext(parent).getSpanContext();
        callers.stream()
                .map(caller -> ((ContextPlace) caller).span().getSpanContext())
                .filter(caller -> !caller.equals(of))
                .distinct()
                .forEach(builder::addLink);
        return open(builder, parent);
    }

    @Override
    public Tracing.Step request(String what, Member asked) {
        return open(
                request(what, SpanKind.CLIENT)
                        .setAttribute(SERVER_ADDRESS, asked.host())
                        .setAttribute(SERVER_PORT, asked.port()),
                Context.current());
    }

    private SpanBuilder request(String what, SpanKind kind) {
        return span("concord." + what, kind).setAttribute(OPERATION, what);
    }

    @Override
    public Tracing.@Nullable Step served(String what, String context) {
        Context remote = TraceContext.read(context);
        return Span.fromContext(remote).getSpanContext().isSampled()
                ? open(request(what, SpanKind.SERVER).setParent(remote), remote)
                : null;
    }

    @Override
    public Tracing.Step waiting(String what) {
        return open(span("concord." + what, SpanKind.INTERNAL), Context.current());
    }

    private static Tracing.Step open(SpanBuilder builder, Context parent) {
        Span span = builder.startSpan();
        return new OpenSpan(span, parent.with(span));
    }

    @Override
    public Executor carrying(Executor executor) {
        return Context.taskWrapping(executor);
    }
}
