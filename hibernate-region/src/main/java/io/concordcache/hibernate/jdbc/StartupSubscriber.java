package io.concordcache.hibernate.jdbc;

import io.concordcache.hibernate.database.DatabaseName;
import io.concordcache.hibernate.sql.SqlSyntax;
import io.concordcache.hibernate.sql.StartupStatement;
import io.concordcache.hibernate.store.StoreConnection;
import io.concordcache.hibernate.transaction.ChangeSink;
import io.concordcache.hibernate.transaction.UncommittedChanges;
import io.concordcache.hibernate.write.WritePlan;
import java.sql.Connection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.hibernate.engine.transaction.jta.platform.spi.JtaPlatform;
import org.jspecify.annotations.Nullable;

/** Stands in for the session factories that have not started yet, as during a migration. It knows no mapping, so a write locks all regions. */
final class StartupSubscriber implements Subscriber {
    private final StartupRegions regions;
    private final List<Subscriber> successors;
    private final SqlSyntax syntax;
    private final UncommittedChanges uncommitted = new UncommittedChanges();
    private final WritePlan anything = new WritePlan(List.of(this::addAll), List.of(), Set.of(), true);
    private final Map<SqlSyntax, StartupSubscriber> bySyntax = new ConcurrentHashMap<>();

    /** @param successors those of the session factories that have started, whose databases it leaves to them */
    StartupSubscriber(StartupRegions regions, List<Subscriber> successors, SqlSyntax syntax) {
        this.regions = regions;
        this.successors = successors;
        this.syntax = syntax;
    }

    /** Returns the subscriber that reads the statements of a database. There is no dialect yet. */
    StartupSubscriber of(DatabaseName database) {
        SqlSyntax spoken = switch (database.product()) {
            case "PostgreSQL" -> SqlSyntax.POSTGRESQL;
            case "MySQL" -> SqlSyntax.MYSQL;
            case "H2" -> SqlSyntax.H2;
            case "Oracle" -> SqlSyntax.ORACLE;
            case "Microsoft SQL Server" -> SqlSyntax.SQL_SERVER;
            default -> SqlSyntax.UNKNOWN;
        };
        return bySyntax.computeIfAbsent(spoken, _ -> new StartupSubscriber(regions, successors, spoken));
    }

    private void addAll(ChangeSink changes) {
        regions.all().forEach(changes::addRole);
    }

    @Override
    public Object scope() {
        return this;
    }

    @Override
    public boolean mayCache(DatabaseName database) {
        return successors.stream().noneMatch(each -> each.mayCache(database));
    }

    @Override
    public WritePlan planOf(String sql, @Nullable Object author) {
        StartupStatement statement = StartupStatement.of(sql, syntax);
        return new WritePlan(
                statement.writes() ? anything.fixed() : List.of(), List.of(), statement.traits(), statement.writes());
    }

    @Override
    public WritePlan planOfRowChange(String query) {
        return anything;
    }

    @Override
    public WritePlan anything() {
        return anything;
    }

    @Override
    public boolean isActive() {
        return !regions.isClosed();
    }

    @Override
    public StoreConnection store() {
        return regions.store();
    }

    @Override
    public UncommittedChanges uncommitted() {
        return uncommitted;
    }

    @Override
    public @Nullable JtaPlatform jta() {
        return null;
    }

    @Override
    public void inJtaTransaction(Consumer<Connection> work) {
        throw new IllegalStateException("there is no outbox before a session factory has started");
    }

    @Override
    public void afterSchemaChange() {
        // a session factory reads the schema when it starts
    }
}
