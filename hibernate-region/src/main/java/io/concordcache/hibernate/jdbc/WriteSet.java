package io.concordcache.hibernate.jdbc;

import io.concordcache.hibernate.compat.jdbc.Parameters;
import io.concordcache.hibernate.sql.SqlTrait;
import io.concordcache.hibernate.transaction.ConnectionChanges;
import io.concordcache.hibernate.write.WritePlan;
import java.sql.Connection;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** What an execution, a batch or a transaction changes in each cache. One thread adds to it, and any may end it. */
final class WriteSet {
    private final Map<Subscriber, ConnectionChanges> changes = new ConcurrentHashMap<>(2);
    private final Set<SqlTrait> traits = EnumSet.noneOf(SqlTrait.class);

    /** Lets the items of a prepared batch skip the changes that they have in common. */
    private @Nullable WritePlan lastPlan;

    @SuppressWarnings("ReferenceEquality") // a translator keeps its plans
    void add(Subscriber subscriber, WritePlan plan, Parameters parameters) {
        if (plan == lastPlan) {
            plan.addKeysTo(changesOf(subscriber), parameters);
            return;
        }
        traits.remove(SqlTrait.ENDS); // only the last statement of a batch tells
        lastPlan = null;
        traits.addAll(plan.traits());
        if (plan.writes() || plan.traits().contains(SqlTrait.CHANGES_SCHEMA)) {
            plan.addTo(changesOf(subscriber), parameters);
            lastPlan = plan.traits().isEmpty() ? plan : null;
        }
    }

    private ConnectionChanges changesOf(Subscriber subscriber) {
        ConnectionChanges known = changes.get(subscriber);
        return known != null ? known : changes.computeIfAbsent(subscriber, first -> new ConnectionChanges());
    }

    /**
     * Adds the changes of an execution to those of a transaction, and hides them from this node's sessions until {@link #end}.
     *
     * @param connection that of the transaction, or null if it may have several
     */
    void addUncommitted(WriteSet more, @Nullable Connection connection) {
        more.changes.forEach((subscriber, added) -> {
            boolean isFirst = !changes.containsKey(subscriber);
            changesOf(subscriber).addAll(added);
            if (isFirst) {
                subscriber.uncommitted().add(changesOf(subscriber), connection);
            }
        });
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

    /** Lets this node's sessions use the changed entries again. */
    void reveal() {
        changes.forEach((subscriber, each) -> subscriber.uncommitted().remove(each));
    }

    /** Follows the end of the transaction. */
    void end() {
        reveal();
        changes.clear();
        traits.clear();
        lastPlan = null;
    }
}
