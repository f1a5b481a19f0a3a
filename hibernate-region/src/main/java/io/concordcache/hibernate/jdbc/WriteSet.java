package io.concordcache.hibernate.jdbc;

import io.concordcache.hibernate.compat.jdbc.Parameters;
import io.concordcache.hibernate.mapping.TableChange;
import io.concordcache.hibernate.registry.InstanceRegistry;
import io.concordcache.hibernate.sql.SqlTrait;
import io.concordcache.hibernate.transaction.ChangeSink;
import io.concordcache.hibernate.transaction.ConnectionChanges;
import io.concordcache.hibernate.write.WritePlan;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** What an execution, a batch or a transaction changes in each cache. One thread adds to it, and any may end it. */
final class WriteSet {
    /** Beyond this number, a further change stands for any. */
    private static final int MAX_TABLE_CHANGES = 1_000;

    private final Map<Subscriber, ConnectionChanges> changes = new ConcurrentHashMap<>(2);

    /** For each subscriber with a registry, which tells only at the commit whether a table matters. */
    private final Map<Subscriber, Set<TableChange>> tables = new ConcurrentHashMap<>(2);

    private final Set<SqlTrait> traits = EnumSet.noneOf(SqlTrait.class);

    /** Lets the items of a prepared batch skip the changes that they have in common. */
    private @Nullable WritePlan lastPlan;

    /** Returns false if a statement can run unobserved. */
    static boolean needs(Subscriber subscriber, WritePlan plan) {
        return !plan.isEmpty() || mayConcernOthers(subscriber, plan);
    }

    private static boolean mayConcernOthers(Subscriber subscriber, WritePlan plan) {
        return !plan.tables().isEmpty() && subscriber.registry() != null;
    }

    @SuppressWarnings("ReferenceEquality") // a translator keeps its plans
    void add(Subscriber subscriber, WritePlan plan, @Nullable String sql, Parameters parameters) {
        if (plan == lastPlan) {
            plan.addKeysTo(changesOf(subscriber), parameters);
            return;
        }
        traits.remove(SqlTrait.ENDS); // only the last statement of a batch tells
        lastPlan = null;
        traits.addAll(plan.traits());
        boolean hasTables = mayConcernOthers(subscriber, plan);
        if (hasTables) {
            addTables(subscriber, plan.tables());
        }
        if (hasTables || plan.writes() || plan.traits().contains(SqlTrait.CHANGES_SCHEMA)) {
            ConnectionChanges sink = changesOf(subscriber);
            sink.setStatement(sql);
            plan.addTo(sink, parameters);
            lastPlan = plan.traits().isEmpty() ? plan : null;
        }
    }

    private void addTables(Subscriber subscriber, Set<TableChange> more) {
        Set<TableChange> known = tables.computeIfAbsent(subscriber, _ -> ConcurrentHashMap.newKeySet(2));
        known.addAll(known.size() < MAX_TABLE_CHANGES ? more : Set.of(WritePlan.ANY_TABLE));
    }

    private ConnectionChanges changesOf(Subscriber subscriber) {
        ConnectionChanges known = changes.get(subscriber);
        return known != null ? known : changes.computeIfAbsent(subscriber, first -> new ConnectionChanges());
    }

    /** Adds the changes of an execution to those of a transaction. */
    void addAll(WriteSet more) {
        more.changes.forEach((subscriber, added) -> changesOf(subscriber).addAll(added));
        more.tables.forEach(this::addTables);
        if (more.has(SqlTrait.CHANGES_SCHEMA)) {
            traits.add(SqlTrait.CHANGES_SCHEMA);
        }
    }

    boolean has(SqlTrait trait) {
        return traits.contains(trait);
    }

    boolean isEmpty() {
        return changes.isEmpty();
    }

    Map<Subscriber, ConnectionChanges> changes() {
        return changes;
    }

    /**
     * Adds what the changes outdate for other application versions than a subscriber's.
     *
     * @return what to run once the database can no longer commit them; null if they cannot concern others
     */
    @Nullable
    Runnable beginCommit(Subscriber subscriber, ChangeSink locks) {
        InstanceRegistry registry = subscriber.registry();
        Set<TableChange> written = tables.get(subscriber);
        if (registry == null || written == null) {
            return null;
        }
        List<InstanceRegistry> peers = new ArrayList<>(0);
        for (Subscriber other : tables.keySet()) {
            InstanceRegistry peer = other.registry();
            if (peer != null
                    && !other.equals(subscriber)
                    && other.scope().equals(subscriber.scope())
                    && other.isActive()) {
                peers.add(peer);
            }
        }
        return registry.beginCommit(written, peers, locks);
    }

    /**
     * Hides the changes from this node's sessions until {@link #reveal} or {@link #end}.
     *
     * @param connection that of the transaction, or null if it may have several
     */
    void hide(@Nullable Connection connection) {
        changes.forEach((subscriber, each) -> {
            if (!each.isEmpty()) {
                subscriber.uncommitted().add(each, connection);
            }
        });
    }

    /** Lets this node's sessions use the changed entries again. */
    void reveal() {
        changes.forEach((subscriber, each) -> subscriber.uncommitted().remove(each));
    }

    /** Follows the end of the transaction. */
    void end() {
        reveal();
        changes.clear();
        tables.clear();
        traits.clear();
        lastPlan = null;
    }
}
