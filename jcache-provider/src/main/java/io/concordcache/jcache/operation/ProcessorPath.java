package io.concordcache.jcache.operation;

import io.concordcache.jcache.ConcordEntry;
import io.concordcache.jcache.processor.ProcessorEntry;
import io.concordcache.jcache.processor.ProcessorEntry.Action;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import java.util.List;
import javax.cache.processor.EntryProcessor;
import javax.cache.processor.EntryProcessorException;
import org.jspecify.annotations.Nullable;

/**
 * Runs entry processors (JSR-107 chapter 7) in this JVM on a copy of the value, and writes their net effect if the
 * entry has not changed meanwhile. Otherwise the processor runs again, so it should have no side effects. A writer is
 * called once.
 */
public final class ProcessorPath<K, V> {
    private final EntryCodec<K, V> codec;
    private final ExpiryEvaluator expiry;
    private final LoaderAndWriter<K, V> loaderAndWriter;
    private final ReadPath<K, V> reads;
    private final WritePath<K, V> writes;

    public ProcessorPath(
            EntryCodec<K, V> codec,
            ExpiryEvaluator expiry,
            LoaderAndWriter<K, V> loaderAndWriter,
            ReadPath<K, V> reads,
            WritePath<K, V> writes) {
        this.codec = codec;
        this.expiry = expiry;
        this.loaderAndWriter = loaderAndWriter;
        this.reads = reads;
        this.writes = writes;
    }

    /**
     * The result of a processor.
     *
     * @param existed whether there was an entry
     * @param stored whether it stored a value, other than a loaded one
     * @param removed whether it removed an entry
     * @param nanos its running time, including loading
     */
    public record Processed<T>(@Nullable T result, boolean existed, boolean stored, boolean removed, long nanos) {}

    private record Run<T>(
            @Nullable T result, Action action, @Nullable EntrySnapshot seen) {}

    /**
     * Runs the processor on a key, after earlier processors for that key in this JVM.
     *
     * @throws EntryProcessorException wrapping anything that the processor throws, except a {@link VirtualMachineError}
     */
    public <T> Processed<T> invoke(K key, EntryProcessor<K, V, T> processor, Object... arguments) {
        Bytes bytes = codec.key(key);
        long[] nanos = new long[1];
        UpdateResult<Run<T>> decided = writes.compute(bytes, seen -> run(key, seen, nanos, processor, arguments));
        Run<T> run = decided.result();
        EntrySnapshot seen = run.seen();
        if (run.action() == Action.ACCESS && seen != null) {
            reads.applyAccessExpiry(bytes, decided.version());
        }
        boolean wrote = run.action() == Action.CREATE || run.action() == Action.UPDATE;
        if ((wrote || run.action() == Action.REMOVE) && writes.convertingKeys().hasSpellings(key)) {
            var _ = writes.removeOtherSpellings(List.of(key));
        }
        return new Processed<>(
                run.result(),
                seen != null,
                wrote && (decided.stored() || seen != null),
                run.action() == Action.REMOVE && seen != null,
                nanos[0]);
    }

    private <T> Decision<Run<T>> run(
            K key,
            @Nullable EntrySnapshot stored,
            long[] nanos,
            EntryProcessor<K, V, T> processor,
            Object... arguments) {
        V present = stored == null ? null : codec.readValue(stored.value());
        EntrySnapshot seen = present == null ? null : stored;
        ProcessorEntry<K, V> entry =
                new ProcessorEntry<>(key, present, () -> loaderAndWriter.mayLoad() ? loaderAndWriter.load(key) : null);
        long started = System.nanoTime();
        T result = process(entry, processor, arguments);
        nanos[0] += System.nanoTime() - started;
        Mutation mutation = switch (entry.action()) {
            case NONE, ACCESS -> null;
            case LOAD -> new Mutation.Put(codec.value(entry.newValue()), expiry.forCreation());
            case CREATE, UPDATE -> {
                writes.convertingKeys().requireStorable(key);
                Bytes value = codec.value(entry.newValue());
                Expiry ttl = seen == null
                        ? expiry.forCreation()
                        : entry.wasRead() ? expiry.forUpdateAfterAccess() : expiry.forUpdate();
                yield new Mutation.Put(value, ttl);
            }
            case REMOVE -> Mutation.REMOVE;
        };
        Runnable writer = switch (entry.action()) {
            case NONE, ACCESS, LOAD -> null;
            case CREATE, UPDATE -> () -> loaderAndWriter.write(new ConcordEntry<>(key, entry.newValue()));
            case REMOVE -> () -> loaderAndWriter.delete(key);
        };
        return new Decision<>(
                mutation,
                new Run<>(result, entry.action(), seen),
                entry.action() == Action.LOAD,
                loaderAndWriter.writesThrough() ? writer : null);
    }

    private static <K, V, T> T process(
            ProcessorEntry<K, V> entry, EntryProcessor<K, V, T> processor, Object... arguments) {
        try {
            return processor.process(entry, arguments);
        } catch (EntryProcessorException e) {
            throw e;
        } catch (Throwable e) {
            throw new EntryProcessorException(
                    "the entry processor failed; the entry is unchanged", ExceptionTranslator.userCause(e));
        }
    }
}
