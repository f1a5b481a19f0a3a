package io.concordcache.tracing;

import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a trace context for another process: the W3C {@code traceparent}, followed by a space and the
 * {@code tracestate} if there is one.
 */
final class TraceContext {
    private static final String PARENT = "traceparent";
    private static final String STATE = "tracestate";
    /** The tracestate length that W3C recommends propagating; longer ones are omitted. */
    private static final int MAX_STATE_LENGTH = 512;

    private static final int MAX_LENGTH = 1024;
    private static final W3CTraceContextPropagator W3C = W3CTraceContextPropagator.getInstance();

    private static final TextMapGetter<Map<String, String>> GETTER = new TextMapGetter<>() {
        @Override
        @SuppressWarnings("deprecation") // abstract in the older versions of OpenTelemetry that applications may have
        public Iterable<String> keys(Map<String, String> fields) {
            return fields.keySet();
        }

        @Override
        public @Nullable String get(@Nullable Map<String, String> fields, String key) {
            return fields == null ? null : fields.get(key);
        }
    };

    private TraceContext() {}

    static String write(Context context) {
        Map<String, String> fields = new TreeMap<>();
        W3C.inject(context, fields, (to, key, value) -> fields.put(key, value));
        String state = fields.getOrDefault(STATE, "");
        String parent = fields.getOrDefault(PARENT, "");
        return state.isEmpty() || state.length() > MAX_STATE_LENGTH ? parent : parent + " " + state;
    }

    /** Returns a context without a span if the text is invalid. */
    static Context read(String text) {
        if (text.length() > MAX_LENGTH) {
            return Context.root();
        }
        List<String> parts = List.of(text.split(" ", 2));
        Map<String, String> fields =
                parts.size() == 1 ? Map.of(PARENT, text) : Map.of(PARENT, parts.get(0), STATE, parts.get(1));
        return W3C.extract(Context.root(), fields, GETTER);
    }
}
