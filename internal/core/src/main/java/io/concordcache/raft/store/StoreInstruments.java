package io.concordcache.raft.store;

import io.concordcache.raft.store.metrics.CertificateValidity;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/** The observers, traces and counters of one store, which its wrappers share. Thread-safe. Internal to Concord. */
public final class StoreInstruments {
    /** Only for an application's own stores, which have no field for them. */
    private static final Map<CacheStore, StoreInstruments> OF_CUSTOM_STORES =
            Collections.synchronizedMap(new WeakHashMap<>());

    private final Observers observers;
    private final Traces traces;
    private final LongAdder eventGaps;
    private final CacheUses cacheUses = new CacheUses();
    private final RoleUses roleUses = new RoleUses();
    private final RoleClears roleClears = new RoleClears(this);
    private final SqlChangeSources sqlChanges = new SqlChangeSources();
    private final OutboxLeases outboxLeases = new OutboxLeases();
    private volatile Supplier<List<CertificateValidity>> certificates = List::of;

    /** Creates the instruments of the store that has this budget. */
    public StoreInstruments(Traces traces, MemoryBudget memory) {
        this(new Observers(), traces, memory.eventGaps());
    }

    private StoreInstruments(Observers observers, Traces traces, LongAdder eventGaps) {
        this.observers = observers;
        this.traces = traces;
        this.eventGaps = eventGaps;
    }

    /** Returns the instruments of a store. An application's wrapper shares its delegate's if it forwards {@link CacheStore#roleClears}. */
    public static StoreInstruments of(CacheStore store) {
        return store instanceof InstrumentedStore own
                ? own.instruments()
                : store.roleClears().owner();
    }

    static StoreInstruments ofCustomStore(CacheStore store) {
        return OF_CUSTOM_STORES.computeIfAbsent(
                store, unknown -> new StoreInstruments(new Observers(), Traces.none(), new LongAdder()));
    }

    /** Returns instruments for the client of another shard. It shares no usage counts, or both clients would report them. */
    public StoreInstruments forShard() {
        return new StoreInstruments(observers, traces, eventGaps);
    }

    public Observers observers() {
        return observers;
    }

    public Traces traces() {
        return traces;
    }

    public CacheUses cacheUses() {
        return cacheUses;
    }

    public RoleUses roleUses() {
        return roleUses;
    }

    public OutboxLeases outboxLeases() {
        return outboxLeases;
    }

    /** Returns the lifetimes of the node's current certificates; empty without TLS. */
    public List<CertificateValidity> certificates() {
        return certificates.get();
    }

    public void setCertificates(Supplier<List<CertificateValidity>> source) {
        certificates = source;
    }

    RoleClears roleClears() {
        return roleClears;
    }

    SqlChangeSources sqlChanges() {
        return sqlChanges;
    }

    LongAdder eventGaps() {
        return eventGaps;
    }
}
