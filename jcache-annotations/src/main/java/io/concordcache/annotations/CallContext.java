package io.concordcache.annotations;

import io.concordcache.annotations.key.ArgumentCopier;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.Set;
import java.util.function.Supplier;
import javax.cache.annotation.CacheInvocationParameter;
import javax.cache.annotation.CacheKeyInvocationContext;
import javax.cache.annotation.GeneratedCacheKey;
import org.jspecify.annotations.Nullable;

/** The invocation context of one call, as passed to key generators and resolvers. */
final class CallContext<A extends Annotation> implements CacheKeyInvocationContext<A> {
    private final CacheMethod<A> method;
    private final Object target;
    private final @Nullable Object[] arguments;
    private final @Nullable GeneratedCacheKey knownKey;
    private final @Nullable UnstorableKeyException keyFailure;
    private boolean hasRunUnlocked;

    /** @param arguments not copied; the key is generated before anything can modify them */
    CallContext(CacheMethod<A> method, Object target, @Nullable Object[] arguments) {
        this(method, target, arguments, null, null);
    }

    private CallContext(
            CacheMethod<A> method,
            Object target,
            @Nullable Object[] arguments,
            @Nullable GeneratedCacheKey knownKey,
            @Nullable UnstorableKeyException keyFailure) {
        this.method = method;
        this.target = target;
        this.arguments = arguments;
        this.knownKey = knownKey;
        this.keyFailure = keyFailure;
    }

    /** Returns this call with the outcome of its key generation. */
    CallContext<A> withKey(Supplier<GeneratedCacheKey> generation) {
        try {
            return derive(arguments, generation.get(), null);
        } catch (UnstorableKeyException e) {
            return derive(arguments, null, e);
        }
    }

    /** Returns this call with copies of its key arguments. */
    CallContext<A> snapshot() {
        @Nullable Object[] copies = arguments.clone();
        for (int position : method.keyPositions()) {
            Object copy = ArgumentCopier.copy(arguments[position]);
            if (method.parameterType(position).isInstance(copy)) {
                copies[position] = copy;
            }
        }
        return derive(copies, knownKey, keyFailure);
    }

    /** Returns this call for a subscription whose method has already run, outside of the subscription's locks. */
    CallContext<A> afterUnlockedRun() {
        CallContext<A> later = derive(arguments, knownKey, keyFailure);
        later.hasRunUnlocked = true;
        return later;
    }

    boolean hasRunUnlocked() {
        return hasRunUnlocked;
    }

    private CallContext<A> derive(
            @Nullable Object[] values, @Nullable GeneratedCacheKey key, @Nullable UnstorableKeyException failure) {
        CallContext<A> derived = new CallContext<>(method, target, values, key, failure);
        derived.hasRunUnlocked = hasRunUnlocked;
        return derived;
    }

    void bindTo(RebindableInvocation invocation) {
        invocation.setArguments(arguments);
    }

    @Nullable
    GeneratedCacheKey knownKey() {
        return knownKey;
    }

    @Nullable
    UnstorableKeyException keyFailure() {
        return keyFailure;
    }

    private record Parameter(
            Class<?> getRawType, @Nullable Object value, Set<Annotation> getAnnotations, int getParameterPosition)
            implements CacheInvocationParameter {
        @Override
        @SuppressWarnings("NullAway") // an argument may be null; the interface has no null annotations
        public Object getValue() {
            return value;
        }
    }

    private CacheInvocationParameter parameter(int position) {
        return new Parameter(
                method.parameterType(position), arguments[position], method.parameterAnnotations(position), position);
    }

    @Nullable
    Object argument(int position) {
        return arguments[position];
    }

    @Override
    public CacheInvocationParameter[] getKeyParameters() {
        int[] positions = method.keyPositions();
        CacheInvocationParameter[] parameters = new CacheInvocationParameter[positions.length];
        for (int i = 0; i < positions.length; i++) {
            parameters[i] = parameter(positions[i]);
        }
        return parameters;
    }

    @Override
    @SuppressWarnings("NullAway") // the interface specifies null
    public CacheInvocationParameter getValueParameter() {
        return method.kind() == Kind.PUT ? parameter(method.valuePosition()) : null;
    }

    @Override
    public Object getTarget() {
        return target;
    }

    @Override
    public CacheInvocationParameter[] getAllParameters() {
        CacheInvocationParameter[] parameters = new CacheInvocationParameter[method.parameterCount()];
        for (int i = 0; i < parameters.length; i++) {
            parameters[i] = parameter(i);
        }
        return parameters;
    }

    /** @throws IllegalArgumentException if this object is not an instance of {@code type} */
    @Override
    public <T> T unwrap(Class<T> type) {
        if (type.isInstance(this)) {
            return type.cast(this);
        }
        throw new IllegalArgumentException(
                "the invocation context of " + method + " cannot be unwrapped to " + type.getName());
    }

    @Override
    public Method getMethod() {
        return method.getMethod();
    }

    @Override
    public Set<Annotation> getAnnotations() {
        return method.getAnnotations();
    }

    @Override
    public A getCacheAnnotation() {
        return method.getCacheAnnotation();
    }

    @Override
    public String getCacheName() {
        return method.getCacheName();
    }
}
