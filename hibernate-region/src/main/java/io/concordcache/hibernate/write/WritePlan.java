package io.concordcache.hibernate.write;

import io.concordcache.hibernate.compat.jdbc.Parameters;
import io.concordcache.hibernate.database.WriteEffects;
import io.concordcache.hibernate.mapping.TableChange;
import io.concordcache.hibernate.sql.SqlTrait;
import io.concordcache.hibernate.transaction.ChangeSink;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * What each execution of one SQL text changes in the cache of one session factory.
 *
 * @param fixed the changes that do not depend on the parameters
 * @param isOpaque whether it changes everything, because the statement is not understood
 * @param tables all that it may write, for the application versions that cache other data. No other method regards them
 */
public record WritePlan(
        List<Consumer<ChangeSink>> fixed,
        List<KeyStep> keyed,
        Set<SqlTrait> traits,
        boolean isOpaque,
        Set<TableChange> tables) {
    /** Stands for any change of any table. */
    public static final TableChange ANY_TABLE = WriteEffects.ANY_TABLE;

    public static final WritePlan NOTHING = new WritePlan(List.of(), List.of(), Set.of(), false);

    public WritePlan(List<Consumer<ChangeSink>> fixed, List<KeyStep> keyed, Set<SqlTrait> traits, boolean isOpaque) {
        this(fixed, keyed, traits, isOpaque, Set.of());
    }

    WritePlan withTables(Set<TableChange> written) {
        return written.isEmpty() ? this : new WritePlan(fixed, keyed, traits, isOpaque, written);
    }

    /** Adds the changes that depend on the parameters of one execution. */
    public interface KeyStep {
        void addTo(ChangeSink changes, Parameters parameters);
    }

    public boolean writes() {
        return !fixed.isEmpty() || !keyed.isEmpty();
    }

    /** Returns whether the statement can run unobserved. */
    public boolean isEmpty() {
        return !writes() && traits.isEmpty();
    }

    public void addTo(ChangeSink changes, Parameters parameters) {
        fixed.forEach(step -> step.accept(changes));
        addKeysTo(changes, parameters);
    }

    /** Adds a further execution to changes that already have one. */
    public void addKeysTo(ChangeSink changes, Parameters parameters) {
        for (int i = 0; i < keyed.size(); i++) {
            keyed.get(i).addTo(changes, parameters);
        }
    }
}
