package io.concordcache.annotations;

import org.jspecify.annotations.Nullable;

/** An invocation whose arguments can be replaced before it proceeds. Internal. */
public interface RebindableInvocation extends Invocation {
    void setArguments(@Nullable Object[] arguments);
}
