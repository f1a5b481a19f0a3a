package io.concordcache.raft.shard.route;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.LoadCommand;
import io.concordcache.raft.core.ShardCommand;
import io.concordcache.raft.core.SoftLockCommand;
import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.log.Causes;
import io.concordcache.raft.store.OutcomeUnknownException;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends the commands for one partitioned cache to the owners of their keys. A write is sent again only after a shard has answered that it
 * did not apply it, so it is applied at most once. Thread-safe; does not block.
 */
final class RoutedWrites {
    private static final Outcome NO_CACHE = new Outcome(Outcome.Status.NO_CACHE, 0, null, 0);

    private final SlotRouter router;
    private final long partitionId;

    RoutedWrites(SlotRouter router) {
        this.router = router;
        this.partitionId = router.partitionId();
    }

    /** Returns the cache that a routable command addresses; 0 for all other commands. */
    static long cacheOf(Command command) {
        if (command instanceof Command.Write write) {
            return write.cacheId();
        } else if (command instanceof Command.Batch batch) {
            return batch.cacheId();
        } else if (command instanceof Command.LockKey lock) {
            return lock.cacheId();
        } else if (command instanceof Command.UnlockKey unlock) {
            return unlock.cacheId();
        } else if (command instanceof SoftLockCommand.BeginUpdate begin) {
            return begin.cacheId();
        } else if (command instanceof SoftLockCommand.EndUpdate end) {
            return end.cacheId();
        } else if (command instanceof Command.Clear clear) {
            return clear.cacheId();
        }
        return command instanceof LoadCommand.FenceLoads fence ? fence.cacheId() : 0;
    }

    /** @param stamps translates the load timestamps in conditions */
    CompletableFuture<List<Outcome>> submit(Command command, LoadStampHistory stamps) {
        SlotRouter.Retry retry = router.retry();
        if (command instanceof Command.Write write) {
            return single(write.key(), shard -> translate(write, shard, stamps), retry);
        } else if (command instanceof Command.LockKey lock) {
            return single(lock.key(), shard -> new Command.LockKey(partitionId, lock.key(), lock.ttlMillis()), retry);
        } else if (command instanceof Command.UnlockKey unlock) {
            return single(
                    unlock.key(), shard -> new Command.UnlockKey(partitionId, unlock.key(), unlock.lock()), retry);
        } else if (command instanceof Command.Batch batch) {
            return new SplitBatch(batch.writes(), stamps, retry).send();
        } else if (command instanceof LoadCommand.FenceLoads fence) {
            return cover(
                    fence.keys().isEmpty() ? SlotSet.ALL : SlotSet.ofKeys(fence.keys()),
                    (shard, share) -> fence(fence, share),
                    null,
                    retry);
        } else if (command instanceof SoftLockCommand.BeginUpdate begin) {
            return cover(
                    begin.wholeCache() ? SlotSet.ALL : SlotSet.ofKeys(begin.keys()),
                    (shard, share) -> new SoftLockCommand.BeginUpdate(
                            partitionId,
                            begin.id(),
                            begin.ttlMillis(),
                            begin.wholeCache(),
                            begin.keys().stream().filter(share::containsKey).toList()),
                    null,
                    retry);
        } else if (command instanceof SoftLockCommand.EndUpdate end) {
            return cover(
                    end.wholeCache()
                            ? SlotSet.ALL
                            : SlotSet.ofKeys(end.writes().stream()
                                    .map(Command.Write::key)
                                    .toList()),
                    (shard, share) -> new SoftLockCommand.EndUpdate(
                            partitionId,
                            end.id(),
                            end.wholeCache(),
                            end.writes().stream()
                                    .filter(write -> share.containsKey(write.key()))
                                    .map(write -> translate(write, shard, stamps))
                                    .toList()),
                    null,
                    retry);
        }
        return clear(SlotSet.ALL);
    }

    CompletableFuture<List<Outcome>> clear(SlotSet slots) {
        return cover(
                slots,
                (shard, share) -> new Command.Sharding(new ShardCommand.ClearSlots(partitionId, share)),
                null,
                router.retry());
    }

    private Command fence(LoadCommand.FenceLoads fence, SlotSet share) {
        return new LoadCommand.FenceLoads(
                partitionId, fence.keys().stream().filter(share::containsKey).toList());
    }

    private Command.Write translate(Command.Write write, ShardConnection shard, LoadStampHistory stamps) {
        Condition when = write.when();
        if (when instanceof Condition.AbsentSince since) {
            when = new Condition.AbsentSince(stamps.resolve(since.stamp(), shard));
        } else if (when instanceof Condition.AbsentUnderSoftLock locked) {
            when = new Condition.AbsentUnderSoftLock(stamps.resolve(locked.stamp(), shard), locked.own());
        } else if (when instanceof Condition.UnwrittenSince since) {
            when = new Condition.UnwrittenSince(stamps.resolve(since.stamp(), shard));
        }
        return new Command.Write(partitionId, write.key(), when, write.then(), write.returning(), write.lock());
    }

    private static boolean isMisrouted(Outcome outcome) {
        return outcome.status() == Outcome.Status.MOVED || outcome.status() == Outcome.Status.NO_CACHE;
    }

    /** The response of one shard; it has neither outcomes nor a failure if the shard does not have the partition. */
    private record Reply(List<Outcome> outcomes, @Nullable StoreException failure) {
        @Nullable
        Outcome applied(int index) {
            return outcomes.isEmpty() || isMisrouted(outcomes.get(index)) ? null : outcomes.get(index);
        }
    }

    private CompletableFuture<Reply> send(ShardConnection shard, Command command) {
        return shard.store().submit(command).handle((outcomes, failure) -> {
            if (failure == null) {
                return new Reply(outcomes, null);
            }
            Throwable cause = Causes.of(failure);
            return new Reply(List.of(), SlotRouter.isMisrouted(cause) ? null : SlotRouter.named(shard, cause));
        });
    }

    private CompletableFuture<List<Outcome>> single(
            Bytes key, Function<ShardConnection, Command> command, SlotRouter.Retry retry) {
        ShardConnection owner = router.ownerOf(key);
        if (owner == null) {
            return later(retry, false, 1, () -> single(key, command, retry));
        }
        return send(owner, command.apply(owner)).thenCompose(reply -> {
            if (reply.failure != null && !router.hasMovedAway(owner, reply.failure, List.of(key))) {
                return CompletableFuture.failedFuture(reply.failure);
            }
            return reply.applied(0) != null
                    ? CompletableFuture.completedFuture(reply.outcomes)
                    : later(retry, true, 1, () -> single(key, command, retry));
        });
    }

    private CompletableFuture<List<Outcome>> later(
            SlotRouter.Retry retry, boolean hasOwner, int outcomes, Supplier<CompletableFuture<List<Outcome>>> again) {
        if (router.isDestroyed()) {
            return CompletableFuture.completedFuture(Collections.nCopies(outcomes, NO_CACHE));
        }
        try {
            Executor delayed =
                    CompletableFuture.delayedExecutor(retry.next(hasOwner), TimeUnit.NANOSECONDS, Runnable::run);
            return CompletableFuture.runAsync(() -> {}, delayed)
                    .thenComposeAsync(waited -> again.get(), router.directory().retries());
        } catch (StoreException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Sends each slot to one shard at a time, until all have been confirmed in a {@code beforeValue}, or one shard fails the command. Adds up the
     * counts in {@code beforeVersion}.
     *
     * @param earlier the outcome so far; null if no shard has applied its part
     */
    private CompletableFuture<List<Outcome>> cover(
            SlotSet slots,
            BiFunction<ShardConnection, SlotSet, Command> command,
            @Nullable Outcome earlier,
            SlotRouter.Retry retry) {
        Map<SlotSet, CompletableFuture<Reply>> replies = new LinkedHashMap<>();
        router.split(slots).forEach((shard, share) -> replies.put(share, send(shard, command.apply(shard, share))));
        return allOf(replies.values()).thenCompose(done -> {
            SlotSet left = slots;
            long count = earlier == null ? 0 : earlier.beforeVersion();
            StoreException failure = null;
            for (Map.Entry<SlotSet, CompletableFuture<Reply>> each : replies.entrySet()) {
                Reply reply = each.getValue().join();
                Outcome outcome = reply.applied(0);
                if (outcome != null && !outcome.held()) {
                    return CompletableFuture.completedFuture(reply.outcomes);
                }
                count += outcome == null ? 0 : outcome.beforeVersion();
                failure = graver(failure, reply.failure);
                left = outcome == null
                        ? left
                        : left.minus(each.getKey().intersection(SlotSet.of(outcome.beforeValue())));
            }
            SlotSet rest = left;
            Outcome total = new Outcome(Outcome.Status.HELD, count, null, 0);
            boolean isPartial = earlier != null || !rest.equals(slots);
            if (failure != null) {
                return CompletableFuture.failedFuture(isPartial ? partial(failure) : failure);
            }
            if (rest.isEmpty()) {
                return CompletableFuture.completedFuture(List.of(total));
            }
            boolean hasOwner =
                    router.split(rest).values().stream().mapToInt(SlotSet::size).sum() == rest.size();
            return partialIf(
                    isPartial, later(retry, hasOwner, 1, () -> cover(rest, command, isPartial ? total : null, retry)));
        });
    }

    private static CompletableFuture<Void> allOf(Collection<CompletableFuture<Reply>> replies) {
        return CompletableFuture.allOf(replies.toArray(CompletableFuture<?>[]::new));
    }

    /** Prefers an unknown outcome, because the other failures promise that nothing was applied. */
    private static @Nullable StoreException graver(@Nullable StoreException one, @Nullable StoreException other) {
        return one == null || other instanceof OutcomeUnknownException ? other : one;
    }

    /** Converts the failure of a call that other shards have applied. A rejection keeps its reason, since a retry would not help. */
    private static StoreException partial(StoreException failure) {
        if (Arrays.stream(failure.getSuppressed()).anyMatch(PartiallyAppliedException.class::isInstance)) {
            return failure;
        }
        PartiallyAppliedException mark = new PartiallyAppliedException();
        String message = failure.getMessage() + "; " + mark.getMessage();
        StoreException converted = failure instanceof RequestRejectedException rejected
                ? new RequestRejectedException(rejected.reason(), message)
                : new OutcomeUnknownException(message, failure);
        converted.addSuppressed(mark);
        return converted;
    }

    /** Marks a failure that {@link #partial} has converted, so that nested retries convert it once. */
    private static final class PartiallyAppliedException extends Exception {
        private static final long serialVersionUID = 1;

        PartiallyAppliedException() {
            super("other shards have applied their part of the call", null, false, false);
        }
    }

    private static CompletableFuture<List<Outcome>> partialIf(
            boolean isPartial, CompletableFuture<List<Outcome>> rest) {
        return rest.exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                isPartial && Causes.of(failure) instanceof StoreException known ? partial(known) : Causes.of(failure)));
    }

    /** A batch that goes to its shards in parallel. One attempt runs at a time. */
    private final class SplitBatch {
        private final List<Command.Write> writes;
        private final LoadStampHistory stamps;
        private final SlotRouter.Retry retry;
        private final @Nullable Outcome[] outcomes;

        SplitBatch(List<Command.Write> writes, LoadStampHistory stamps, SlotRouter.Retry retry) {
            this.writes = writes;
            this.stamps = stamps;
            this.retry = retry;
            this.outcomes = new Outcome[writes.size()];
        }

        CompletableFuture<List<Outcome>> send() {
            Map<ShardConnection, List<Integer>> groups = new LinkedHashMap<>();
            boolean hasOwner = true;
            for (int i = 0; i < outcomes.length; i++) {
                ShardConnection owner = router.ownerOf(writes.get(i).key());
                if (outcomes[i] == null && owner != null) {
                    groups.computeIfAbsent(owner, shard -> new ArrayList<>()).add(i);
                }
                hasOwner &= outcomes[i] != null || owner != null;
            }
            Map<ShardConnection, CompletableFuture<Reply>> replies = new LinkedHashMap<>();
            groups.forEach((shard, indexes) -> {
                List<Command.Write> share = indexes.stream()
                        .map(i -> translate(writes.get(i), shard, stamps))
                        .toList();
                replies.put(shard, RoutedWrites.this.send(shard, new Command.Batch(partitionId, share)));
            });
            boolean hadOwner = hasOwner;
            return allOf(replies.values()).thenCompose(done -> collect(groups, replies, hadOwner));
        }

        private List<Bytes> keysAt(List<Integer> indexes) {
            return indexes.stream().map(i -> writes.get(i).key()).toList();
        }

        private CompletableFuture<List<Outcome>> collect(
                Map<ShardConnection, List<Integer>> groups,
                Map<ShardConnection, CompletableFuture<Reply>> replies,
                boolean hasOwner) {
            StoreException failure = null;
            for (Map.Entry<ShardConnection, List<Integer>> group : groups.entrySet()) {
                Reply reply =
                        Objects.requireNonNull(replies.get(group.getKey())).join();
                if (reply.failure != null
                        && !router.hasMovedAway(group.getKey(), reply.failure, keysAt(group.getValue()))) {
                    failure = graver(failure, reply.failure);
                }
                for (int i = 0; i < group.getValue().size(); i++) {
                    outcomes[group.getValue().get(i)] = reply.applied(i);
                }
            }
            List<Outcome> known = new ArrayList<>(outcomes.length);
            for (Outcome outcome : outcomes) {
                if (outcome != null) {
                    known.add(outcome);
                }
            }
            if (failure != null) {
                return CompletableFuture.failedFuture(known.isEmpty() ? failure : partial(failure));
            }
            return known.size() == outcomes.length
                    ? CompletableFuture.completedFuture(known)
                    : partialIf(!known.isEmpty(), later(retry, hasOwner, outcomes.length, this::send));
        }
    }
}
