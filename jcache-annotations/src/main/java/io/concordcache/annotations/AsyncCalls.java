package io.concordcache.annotations;

import java.lang.annotation.Annotation;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import javax.cache.CacheException;
import javax.cache.annotation.CacheResolverFactory;
import org.jspecify.annotations.Nullable;

/**
 * Adapts the calls of one method to its handler, which blocks and knows only values and futures. For a caller on an event loop the handler runs
 * elsewhere, while the key generator, the method and the caller's continuation stay on the loop. Thread-safe.
 */
final class AsyncCalls<A extends Annotation> {
    interface Handler<A extends Annotation> {
        @Nullable
        Object handle(CallContext<A> call, Invocation invocation) throws Exception;
    }

    private final ResolvedMethod<A> resolved;
    private final CacheMethod<A> method;
    private final TransactionScopes transactions;
    private final OffloadOrder order;

    /** Whether the method runs whatever the cache holds, and before it is changed. Its invocation then need not be deferred. */
    private final boolean runsFirst;

    /** That context ends when the call returns, so the method cannot be deferred. */
    private final boolean activatesRequestContext;

    AsyncCalls(ResolvedMethod<A> resolved, TransactionScopes transactions, OffloadOrder order) {
        this.resolved = resolved;
        this.method = resolved.method;
        this.transactions = transactions;
        this.order = order;
        this.runsFirst = method.kind() != Kind.RESULT && method.afterInvocation();
        this.activatesRequestContext = Stream.concat(
                        method.getAnnotations().stream(),
                        Stream.of(method.getMethod().getDeclaringClass().getAnnotations()))
                .anyMatch(each -> each.annotationType()
                        .getName()
                        .equals("jakarta.enterprise.context.control.ActivateRequestContext"));
    }

    @Nullable
    Object call(CallContext<A> call, Invocation invocation, Handler<A> handler) throws Exception {
        return switch (method.resultType()) {
            case VALUE, FUTURE -> inline(call, invocation, handler);
            case STAGE -> stage(call, invocation, handler);
            case UNI -> lazy(call, invocation, handler);
            case MULTI -> method.kind() == Kind.RESULT ? invocation.proceed() : lazy(call, invocation, handler);
        };
    }

    private @Nullable Object inline(CallContext<A> call, Invocation invocation, Handler<A> handler) throws Exception {
        awaitOffloadedChanges(call);
        return handler.handle(call, invocation);
    }

    /** A blocking call must not overtake the changes that an event loop has handed off. */
    void awaitOffloadedChanges(CallContext<A> call) {
        if (!order.isIdle()) {
            order.await(
                    method.getCacheName(),
                    resolved.hasDefaultKeys() ? resolved.withKey(call).knownKey() : null);
        }
    }

    private @Nullable Object stage(CallContext<A> call, Invocation invocation, Handler<A> handler) throws Exception {
        EventLoop loop = loopToLeave();
        if (loop == null || activatesRequestContext) {
            return inline(call, invocation, handler);
        }
        CallContext<A> keyed = resolved.withKey(call);
        // A removal cannot be deferred for a cache that fails to open, so the method must then not run.
        if (runsFirst && resolved.wasOpened()) {
            Invocation outcome = runNow(invocation);
            return loop.offload(threads(loop, keyed), () -> handler.handle(keyed, outcome));
        }
        return offload(loop, keyed, deferred(keyed, invocation), handler);
    }

    private Object lazy(CallContext<A> call, Invocation invocation, Handler<A> handler) throws Exception {
        // The application's generator may read the context in which the method runs, which is then the subscriber's.
        CallContext<A> keyed = runsFirst || resolved.hasDefaultKeys() ? resolved.withKey(call) : call;
        if (runsFirst && !resolved.wasOpened() && loopToLeave() == null) {
            var _ = resolved.cacheToChange(keyed); // the method must not run if this fails
        }
        boolean runsNow = runsFirst && (resolved.wasOpened() || loopToLeave() == null);
        Invocation source = runsNow ? runNow(invocation) : deferred(keyed, invocation);
        MutinyResults.Interception each = subscribe -> {
            EventLoop loop = loopToLeave();
            return loop == null
                    ? inline(keyed, subscribe, handler)
                    : offload(loop, resolved.withKey(keyed), subscribe, handler);
        };
        if (method.resultType() == ResultType.UNI) {
            if (runsNow) {
                MutinyResults.invalidateIfResolved(source, each);
            }
            return MutinyResults.uni(source, each);
        }
        return runsFirst ? MutinyResults.multiThenChange(source, each) : MutinyResults.changeThenMulti(source, each);
    }

    /** A transaction is bound to its thread, so its calls stay there. */
    private @Nullable EventLoop loopToLeave() {
        EventLoop loop = EventLoop.current();
        return loop == null || transactions.join() != null ? null : loop;
    }

    private CompletionStage<?> offload(
            EventLoop loop, CallContext<A> keyed, Invocation invocation, Handler<A> handler) {
        return loop.offload(threads(loop, keyed), () -> handler.handle(keyed, () -> loop.invoke(invocation)));
    }

    private Executor threads(EventLoop loop, CallContext<A> keyed) {
        Executor threads = method.resolverFactory() == CacheResolverFactory.class ? loop::runOnPool : loop::runOnWorker;
        return method.kind() == Kind.RESULT
                ? order.forLookup(method.getCacheName(), keyed.knownKey(), threads)
                : order.forChange(method.getCacheName(), keyed.knownKey(), threads);
    }

    /** Runs the method, and returns what repeats its outcome. Throws an exception at once unless it changes the cache. */
    private Invocation runNow(Invocation invocation) throws Exception {
        try {
            Object result = invocation.proceed();
            return () -> result;
        } catch (Exception e) {
            if (!method.filter().accepts(e)) {
                throw e;
            }
            return () -> {
                throw e;
            };
        }
    }

    /** Keeps a method that runs after its call has returned from computing the result of other arguments. */
    private Invocation deferred(CallContext<A> keyed, Invocation invocation) {
        AtomicBoolean hasRun = new AtomicBoolean(); // it may modify them itself
        CallContext<A> original = resolved.hasDefaultKeys() && keyed.knownKey() != null ? keyed.snapshot() : keyed;
        return () -> {
            if (!hasRun.get() && resolved.hasKeyChanged(keyed)) {
                if (!(invocation instanceof RebindableInvocation rebindable) || resolved.hasKeyChanged(original)) {
                    throw new CacheException(
                            method
                                    + ": a key argument was modified between the call and the deferred run of the method; pass a copy");
                }
                original.bindTo(rebindable);
            }
            hasRun.set(true);
            return invocation.proceed();
        };
    }
}
