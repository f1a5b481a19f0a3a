package io.concordcache.hibernate.cost;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.Databases;
import io.concordcache.raft.store.CacheStore;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.hibernate.Session;
import org.hibernate.SessionEventListener;
import org.hibernate.SessionFactory;
import org.hibernate.StatelessSession;
import org.hibernate.Version;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.resource.jdbc.spi.StatementInspector;

/** A populated database with two session factories: one with Concord, and one without a cache for the right answers. */
final class Application implements AutoCloseable {
    private final SessionFactory uncached;
    private final SessionFactory factory;
    private final List<String> selects = new ArrayList<>();
    private final Map<String, Runnable> interruptions = new HashMap<>();
    private final Deque<Runnable> due = new ArrayDeque<>();
    private Page page = Page.LINES;

    Application(CacheStore store, int owners, Map<String, ?> settings) {
        Databases database = new Databases();
        uncached = database.open(
                Map.of("hibernate.cache.use_second_level_cache", "false", "hibernate.cache.use_query_cache", "false"),
                CostEntities.all());
        uncached.inTransaction(
                session -> LongStream.range(0, owners).forEach(id -> CostEntities.populate(session, id)));
        Map<String, Object> all = new HashMap<>(settings);
        all.put("hibernate.cache.concord.store", store);
        all.put("hibernate.session_factory.statement_inspector", (StatementInspector) this::inspect);
        factory = database.open(all, CostEntities.all());
    }

    private String inspect(String sql) {
        if (sql.startsWith("select") && !Databases.isWriteBackCheck(sql)) {
            selects.add(sql);
        }
        interruptions.keySet().stream()
                .filter(sql::startsWith)
                .findAny()
                .map(interruptions::remove)
                .ifPresent(Version.getVersionString().startsWith("8") ? Runnable::run : due::add);
        return sql;
    }

    SessionFactory factory() {
        return factory;
    }

    /** Chooses the page, and empties the cache. */
    void show(Page next) {
        page = next;
        interruptions.clear();
        factory.getCache().evictRegion(CostEntities.REGION);
    }

    /** Reads the pages of some owners, and waits until their loads are stored. */
    List<String> read(long first, int count) {
        List<String> pages = LongStream.range(first, first + count)
                .mapToObj(id -> factory.fromTransaction(session -> page.read(session, id)))
                .toList();
        var _ = factory.getStatistics()
                .getDomainDataRegionStatistics(CostEntities.REGION)
                .getElementCountInMemory();
        return pages;
    }

    List<String> expected(long first, int count) {
        return uncached.fromSession(session -> LongStream.range(first, first + count)
                .mapToObj(id -> page.read(session, id))
                .toList());
    }

    /** Includes those that Concord issues to find keys, but not the checks before writing back, which hits have paid for. */
    List<String> selectsOf(Runnable work) {
        selects.clear();
        work.run();
        assertThat(interruptions).isEmpty();
        return List.copyOf(selects);
    }

    void write(Consumer<Session> work) {
        factory.inTransaction(session -> work.accept(interruptible(session)));
    }

    /** Before version 8, Hibernate may prepare a statement long before it executes it. */
    private <S> S interruptible(S session) {
        ((SharedSessionContractImplementor) session).getEventListenerManager().addListener(new SessionEventListener() {
            @Override
            public void jdbcExecuteStatementStart() {
                Optional.ofNullable(due.poll()).ifPresent(Runnable::run);
            }
        });
        return session;
    }

    <T> T detached(Class<T> type, long id) {
        return uncached.fromSession(session -> session.find(type, id));
    }

    <T> void stateless(Class<T> type, long id, BiConsumer<StatelessSession, T> work) {
        factory.inStatelessTransaction(session -> work.accept(interruptible(session), detached(type, id)));
    }

    /** Lets another transaction commit, and the cache warm up, after a session has loaded a row in an earlier transaction. */
    <T> void overtaken(Class<T> type, long id, Consumer<Session> other, BiConsumer<Session, T> work) {
        try (Session session = factory.openSession()) {
            session.beginTransaction();
            T row = session.find(type, id);
            session.getTransaction().commit();
            write(other);
            read(id, 2);
            session.beginTransaction();
            work.accept(session, row);
            session.getTransaction().commit();
        }
    }

    /** Lets another transaction commit, and the cache warm up, just before a statement and after Concord's select for it. */
    void before(String statement, long id, Consumer<Session> other) {
        interruptions.put(statement, () -> {
            write(other);
            read(id, 2);
        });
    }

    @Override
    public void close() {
        factory.close();
        uncached.close();
    }
}
