package io.concordcache.hibernate.database;

import io.concordcache.hibernate.compat.connection.InspectorObserver;
import io.concordcache.hibernate.compat.connection.PassiveInspectors;
import io.concordcache.hibernate.mapping.Role;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.mapping.SqlSources;
import io.concordcache.hibernate.sql.SqlReader;
import io.concordcache.hibernate.sql.SqlRewrite;
import io.concordcache.hibernate.sql.SqlSyntax;
import io.concordcache.hibernate.sql.SqlText;
import io.concordcache.hibernate.sql.SqlWrite;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The tables of the statements that a statement inspector has rewritten. Their readers are neither served nor stored, because a hit runs no SQL. A
 * <i>reader</i> is a role, or the SQL of a query. Thread-safe.
 */
public final class RewrittenTables {
    private static final Logger LOG = LoggerFactory.getLogger(RewrittenTables.class);
    private static final int MAX_NAMES = 2_000;

    /** Stands for the tables of a statement that names none. */
    private static final String NO_TABLE = "";

    private final Supplier<SqlSyntax> syntax;
    private final Function<Role, Set<String>> sources;
    private final Set<String> all = ConcurrentHashMap.newKeySet();
    private final Set<String> own = ConcurrentHashMap.newKeySet();
    private final Map<Object, Set<String>> tablesOfReaders = new ConcurrentHashMap<>();

    /** What an inspector is shown before a hit of each role: the select that a miss has run. */
    private final Map<Role, String> selects = new ConcurrentHashMap<>();

    private volatile Runnable onRewrite = () -> {};
    private volatile boolean mayRefuseHits;

    /** Null until a session has had the factory's inspector. */
    private volatile @Nullable Boolean isFactorysPassive;

    /** Does not call its arguments yet. */
    public RewrittenTables(Supplier<SqlSyntax> syntax, Function<Role, Set<String>> sources) {
        this.syntax = syntax;
        this.sources = sources;
    }

    /** Sets what runs before a statement that adds to {@link #own}, on its thread. */
    public void setListener(Runnable listener) {
        onRewrite = listener;
    }

    /** Observes the inspector of a new session that has a connection of its own. */
    public void observe(SharedSessionContractImplementor session) {
        InspectorObserver.observe(session, inspector -> {
            boolean isPassive = inspector == null ? isFactorysPassive(session) : PassiveInspectors.includes(inspector);
            if (!isPassive && !mayRefuseHits) {
                mayRefuseHits = true;
            }
            return new Inspection(isPassive);
        });
    }

    private boolean isFactorysPassive(SharedSessionContractImplementor session) {
        Boolean known = isFactorysPassive;
        if (known == null) {
            known = PassiveInspectors.includes(
                    session.getFactory().getSessionFactoryOptions().getStatementInspector());
            isFactorysPassive = known;
        }
        return known;
    }

    /** Returns whether a reader must neither be served nor stored. */
    public boolean cover(Object reader) {
        return !all.isEmpty()
                && (all.contains(SqlSources.ANY)
                        || tablesOf(reader).stream()
                                .anyMatch(each -> each.equals(SqlSources.ANY) || all.contains(each)));
    }

    /** Returns false if the session's inspector may rewrite the reader's SQL. The caller must then ask the database. */
    public boolean allowHit(SharedSessionContractImplementor session, Object reader) {
        return !mayRefuseHits
                || !(InspectorObserver.listenerOf(session) instanceof Inspection inspection)
                || inspection.allowsHit(session, reader);
    }

    /** Returns the normalized names that this instance has found itself. */
    public Set<String> own() {
        return Set.copyOf(own);
    }

    /** Adds the names that any instance has found. */
    public void addAll(Set<String> tables) {
        List<String> added = tables.stream().filter(all::add).sorted().toList();
        if (!added.isEmpty() && !added.equals(List.of(NO_TABLE))) {
            LOG.warn(
                    "The tables {} are read from the database, because a StatementInspector has rewritten a statement on them."
                            + " If it selects a tenant, use Hibernate's multi-tenancy instead. If it adds a schema or a condition, move that into the mapping",
                    added);
        }
    }

    private Set<String> tablesOf(Object reader) {
        if (tablesOfReaders.size() > MAX_NAMES) {
            tablesOfReaders.clear();
        }
        return tablesOfReaders.computeIfAbsent(
                reader,
                _ -> reader instanceof Role role
                        ? normalize(sources.apply(role).stream())
                        : tablesIn(reader.toString()));
    }

    private Set<String> tablesIn(String sql) {
        return normalize(Stream.concat(
                SqlSources.of(SqlText.of(sql, syntax.get())).stream(),
                SqlReader.read(sql, syntax.get()).writes().stream().map(SqlWrite::table)));
    }

    private static Set<String> normalize(Stream<String> tables) {
        Set<String> names = tables.map(SqlNames::normalize).collect(Collectors.toUnmodifiableSet());
        return names.isEmpty() ? Set.of(NO_TABLE) : names;
    }

    /** Judges the statements of one session. */
    private final class Inspection implements InspectorObserver.Listener {
        /** Any other inspector is asked before each hit. */
        private final boolean isPassive;

        /** The reader that has last been refused a hit, and whose SQL is therefore due. */
        private @Nullable Object refused;

        Inspection(boolean isPassive) {
            this.isPassive = isPassive;
        }

        boolean allowsHit(SharedSessionContractImplementor session, Object reader) {
            if (isPassive) {
                return true;
            }
            String select = reader instanceof Role role ? selects.get(role) : reader.toString();
            if (select == null) {
                refused = reader;
                return false;
            }
            Object due = refused; // a preview is not its select
            refused = null;
            boolean isRewritten = InspectorObserver.wouldRewrite(session, select);
            refused = due;
            return !isRewritten;
        }

        @Override
        public boolean isRewritten(String original, String inspected) {
            Object reader = refused;
            refused = null;
            SqlRewrite rewrite =
                    inspected.equals(original) ? SqlRewrite.NONE : SqlRewrite.of(original, inspected, syntax.get());
            if (rewrite == SqlRewrite.ANY) {
                Set<String> tables = own.size() < MAX_NAMES ? tablesOf(original) : Set.of(SqlSources.ANY);
                addAll(tables);
                if (own.addAll(tables)) {
                    onRewrite.run();
                }
            } else if (reader instanceof Role role && isSelectOf(role, original)) {
                selects.put(role, original);
            }
            return rewrite != SqlRewrite.NONE;
        }

        private boolean isSelectOf(Object reader, String sql) {
            return SqlText.of(sql, syntax.get()).must(tokens -> tokens.isAny(tokens.head(), List.of("select", "with")))
                    && !Collections.disjoint(tablesOf(reader), tablesOf(sql));
        }
    }
}
