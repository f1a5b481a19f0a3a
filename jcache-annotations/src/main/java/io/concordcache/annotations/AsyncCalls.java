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

    /** Whether the method runs whatever the cache holds, and before it is changed. It then runs even if nobody subscribes. */
    private final boolean runsFirst;

    /** That context ends when the call returns, so the method cannot be deferred. */
    private final boolean activatesRequestContext;

    /** False if the last call has used another provider's cache. The method then has no lock to wait for. */
    private volatile boolean hasSoftLocks = true;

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

    void recordSoftLocks(boolean ofCache) {
        hasSoftLocks = ofCache;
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
        if (runsFirst && !hasSoftLocks) { // so that its change precedes the loop's next lookup
            CompletionStage<?> outcome = Stages.of(invocation);
            return loop.offload(threads(loop, keyed), () -> handler.handle(keyed, () -> outcome));
        }
        return offload(loop, keyed, deferred(keyed, invocation), handler);
    }

    private Object lazy(CallContext<A> call, Invocation invocation, Handler<A> handler) throws Exception {
        // The application's generator may read the context in which the method runs, which is then the subscriber's.
        CallContext<A> keyed = runsFirst || resolved.hasDefaultKeys() ? resolved.withKey(call) : call;
        MutinyResults.Interception each = interception(keyed, handler);
        Invocation source = deferred(keyed, invocation);
        if (!runsFirst) {
            return intercept(source, each);
        }
        EagerCall eager = new EagerCall(source, each, interception(keyed.afterUnlockedRun(), handler));
        if (!hasSoftLocks || (activatesRequestContext && loopToLeave() != null)) {
            eager.runUnlocked();
        } else {
            eager.start();
        }
        if (eager.thrown() instanceof Exception e && !method.filter().accepts(e)) {
            throw e;
        }
        return intercept(eager::result, eager);
    }

    private MutinyResults.Interception interception(CallContext<A> keyed, Handler<A> handler) {
        return subscribe -> {
            EventLoop loop = loopToLeave();
            return loop == null
                    ? inline(keyed, subscribe, handler)
                    : offload(loop, resolved.withKey(keyed), subscribe, handler);
        };
    }

    private Object intercept(Invocation source, MutinyResults.Interception each) {
        return method.resultType() == ResultType.UNI
                ? MutinyResults.uni(source, each)
                : MutinyResults.multi(source, each);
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
