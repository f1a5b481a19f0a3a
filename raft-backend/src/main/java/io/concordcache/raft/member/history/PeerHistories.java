package io.concordcache.raft.member.history;

import io.concordcache.raft.link.MemberChannels;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.StreamRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Calls the histories of the other members. A member that stays silent, or does not understand, counts as having none. Thread-safe. */
public final class PeerHistories {
    /** Shorter than a client waits for a stream, so that it does not fail over from one waiting member to the next. */
    private static final Duration TIMEOUT = Duration.ofMillis(1_500);

    /** How long a member that has stopped responding is waited for, if no other has the changes. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final long RETRY_MILLIS = 200;

    /** When each member's calls began to fail. */
    private final Map<Member, Long> silentSince = new ConcurrentHashMap<>();

    private final MemberChannels channels;
    private final Supplier<List<Member>> peers;

    /** The member that sent the last page. It is asked first, so that not all members send each page. */
    private volatile @Nullable Member preferred;

    public PeerHistories(MemberChannels channels, Supplier<List<Member>> peers) {
        this.channels = channels;
        this.peers = peers;
    }

    /** Asks all members to watch these caches, and passes on the caches that each of them watches. Never fails. */
    CompletableFuture<Void> watch(List<Long> cacheIds, Consumer<List<Long>> onWatched) {
        return callAll(new StreamRequest.Watch(cacheIds), (peer, response) -> {
            if (response instanceof Response.Watched watched) {
                onWatched.accept(watched.cacheIds());
            }
        });
    }

    /** Completes within seconds with a page that advances the cursor, or with another response if no member has one. Never fails. */
    public CompletableFuture<Response> read(StreamRequest.ReadChanges request) {
        Member first = preferred;
        if (first == null) {
            return readFromAny(request);
        }
        return call(first, request)
                .thenCompose(response -> response instanceof Response.ChangePage
                        ? CompletableFuture.completedFuture(response)
                        : readFromAny(request));
    }

    private CompletableFuture<Response> readFromAny(StreamRequest.ReadChanges request) {
        preferred = null;
        CompletableFuture<Response> found = new CompletableFuture<>();
        var _ = callAll(request, (peer, response) -> {
                    if (response instanceof Response.ChangePage && !found.isDone()) {
                        preferred = peer;
                        found.complete(response);
                    }
                })
                .thenRun(() -> found.complete(new Response.Done()));
        return found.thenCompose(response -> response instanceof Response.ChangePage || !isAnyAwaited()
                ? CompletableFuture.completedFuture(response)
                : new CompletableFuture<StreamRequest.ReadChanges>()
                        .completeOnTimeout(request, RETRY_MILLIS, TimeUnit.MILLISECONDS)
                        .thenCompose(this::readFromAny));
    }

    private boolean isAnyAwaited() {
        long now = System.nanoTime();
        return silentSince.values().stream().anyMatch(since -> now - since < PATIENCE_NANOS);
    }

    private CompletableFuture<Void> callAll(Request request, BiConsumer<Member, Response> onResponse) {
        List<Member> all = peers.get();
        silentSince.keySet().retainAll(all);
        return CompletableFuture.allOf(all.stream()
                .map(peer -> call(peer, request).thenAccept(response -> onResponse.accept(peer, response)))
                .toArray(CompletableFuture<?>[]::new));
    }

    private CompletableFuture<Response> call(Member peer, Request request) {
        return CompletableFuture.completedFuture(peer)
                .thenCompose(asked -> channels.call(asked, request, TIMEOUT)) // throws while the member closes
                .handle((response, failure) -> {
                    if (response == null) {
                        silentSince.putIfAbsent(peer, System.nanoTime());
                        return new Response.Done();
                    }
                    silentSince.remove(peer);
                    return response;
                });
    }
}
