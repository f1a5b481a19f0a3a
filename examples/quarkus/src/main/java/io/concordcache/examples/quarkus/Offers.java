package io.concordcache.examples.quarkus;

import io.smallrye.mutiny.Uni;
import io.vertx.core.Context;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import javax.cache.annotation.CacheDefaults;
import javax.cache.annotation.CachePut;
import javax.cache.annotation.CacheRemove;
import javax.cache.annotation.CacheRemoveAll;
import javax.cache.annotation.CacheResult;
import javax.cache.annotation.CacheValue;

/** A reactive service. An offer names the visitor for whom it was computed, and the kind of thread. */
@ApplicationScoped
@CacheDefaults(cacheName = "offers")
public class Offers {
    @Inject
    Visitor visitor;

    @CacheResult
    public Uni<String> offer(String item) {
        return Uni.createFrom().item(describeCaller());
    }

    @CacheResult
    public CompletionStage<String> offerAsStage(String item) {
        return CompletableFuture.completedFuture(describeCaller());
    }

    @CachePut
    public Uni<String> replace(String item, @CacheValue String offer) {
        return Uni.createFrom().item(this::describeCaller);
    }

    @CacheRemove
    public Uni<String> withdraw(String item) {
        return Uni.createFrom().item(this::describeCaller);
    }

    @CacheRemoveAll
    public Uni<String> withdrawAll() {
        return Uni.createFrom().item(this::describeCaller);
    }

    public String describeCaller() {
        return visitor.name() + (Context.isOnEventLoopThread() ? " on the event loop" : " on a worker");
    }
}
