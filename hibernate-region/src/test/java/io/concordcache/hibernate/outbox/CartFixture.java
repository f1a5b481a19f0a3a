package io.concordcache.hibernate.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.Databases;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.transaction.Synchronization;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.hibernate.ObjectNotFoundException;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.junit.jupiter.api.BeforeEach;

/** Instances with different settings that change carts. A line has no version, so a transaction can delete one that another has moved (ADR 48). */
abstract class CartFixture extends LeaseFixture {
    static final Class<?>[] ENTITIES = {Cart.class, Line.class, Stock.class};

    @Entity(name = "Cart")
    static class Cart {
        @Id
        long id;

        @OneToMany(mappedBy = "cart")
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<Line> lines = new ArrayList<>();
    }

    @Entity(name = "Line")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    static class Line {
        @Id
        long id;

        @ManyToOne(fetch = FetchType.LAZY)
        Cart cart;
    }

    /** The settings {@code on-unavailable} and {@code outbox-lease}. */
    enum Mode {
        FAIL("fail", "false"),
        FAIL_LEASE("fail", "true"),
        FAIL_ALL("fail", "all"),
        DEGRADE("degrade", "false"),
        OUTBOX("outbox", "false"),
        OUTBOX_LEASE("outbox", "true"),
        OUTBOX_ALL("outbox", "all");

        private final String policy;
        private final String lease;

        Mode(String policy, String lease) {
            this.policy = policy;
            this.lease = lease;
        }

        Map<String, Object> settings() {
            return new HashMap<>(Map.of(
                    PREFIX + "on-unavailable",
                    policy,
                    PREFIX + "outbox-lease",
                    lease,
                    PREFIX + "time-to-live",
                    "1h",
                    "hibernate.hbm2ddl.auto",
                    "none"));
        }
    }

    /** An instance that can lose the store. */
    record Writer(Mode mode, SessionFactory factory, Runnable cutOff, Runnable resume) {
        static Writer of(Mode mode, Instance instance) {
            return new Writer(mode, instance.factory(), instance.store()::cutOff, instance.store()::resume);
        }
    }

    private long lastId;

    @BeforeEach
    void createTables() {
        sql(
                "create table Cart (id bigint primary key)",
                "create table Line (id bigint primary key, cart_id bigint references Cart)",
                "create table Stock (id bigint primary key, amount int)",
                "insert into Stock values (1, 0)",
                "create table concord_outbox (id varchar(36) primary key, cache_name varchar(512), item_key blob, query_space int)",
                "create table concord_lease (id int primary key, token bigint)");
    }

    Instance start(Mode mode) {
        settings.putAll(mode.settings());
        return startWith(ENTITIES);
    }

    long newCart() {
        sql("insert into Cart values (" + ++lastId + ")");
        return lastId;
    }

    long newLine(long cart) {
        sql("insert into Line values (" + ++lastId + ", " + cart + ")");
        return lastId;
    }

    /** Counts the lines, and waits until a load is stored or refused. */
    static int lines(SessionFactory factory, long cart) {
        int count = factory.fromSession(
                session -> session.find(Cart.class, cart).lines.size());
        var _ = factory.getStatistics()
                .getDomainDataRegionStatistics(Cart.class.getName() + ".lines")
                .getElementCountInMemory();
        return count;
    }

    /** The cart itself is not cached. */
    static boolean isHit(SessionFactory factory, long cart) {
        return Databases.selects(factory, () -> lines(factory, cart)) == 1;
    }

    static void move(SessionFactory factory, long line, long cart) {
        factory.inTransaction(session -> session.find(Line.class, line).cart = session.getReference(Cart.class, cart));
    }

    /** Waits until the outbox is empty, and the instances have hits again. */
    void awaitRecovery(SessionFactory... factories) {
        eventually().until(() -> outboxRows() == 0);
        for (SessionFactory each : factories) {
            eventually()
                    .until(() -> Databases.selects(each, () -> each.inSession(session -> session.find(Stock.class, 1L)))
                            == 0);
        }
    }

    /** Returns whether the instances come to serve a hit for the cart that differs from the database. */
    boolean staysStale(long cart, SessionFactory... factories) {
        awaitRecovery(factories);
        int expected =
                Integer.parseInt(DatabaseServer.select(url, "select count(*) from Line where cart_id = " + cart));
        for (SessionFactory each : factories) {
            try {
                eventually().until(() -> isHit(each, cart));
                if (lines(each, cart) != expected) {
                    return true;
                }
            } catch (ObjectNotFoundException e) {
                return true; // the entry names a deleted line
            }
        }
        return false;
    }

    /**
     * Runs the schedule that a conflict check cannot see, and returns whether it leaves a stale entry. The remover reads a line. The mover is cut off,
     * and moves the line if its policy allows that. The remover deletes the line, and takes its soft lock. Before the database commits, the move is
     * invalidated, and a reader loads the line's new cart.
     */
    boolean raceLeavesStaleEntry(Writer mover, Instance remover) {
        long from = newCart();
        long to = newCart();
        long id = newLine(from);
        awaitRecovery(mover.factory, remover.factory());
        remover.factory().inTransaction(session -> {
            Line line = session.find(Line.class, id);
            remover.store().holdReplays();
            mover.cutOff.run();
            Throwable failure = catchThrowable(() -> move(mover.factory, id, to));
            if (mover.mode.policy.equals("fail")) {
                assertThat(failure).hasStackTraceContaining("it must be rolled back");
            } else {
                assertThat(failure).isNull();
                assertThat(outboxRows() > 0).isEqualTo(mover.mode != Mode.DEGRADE);
            }
            session.remove(line);
            session.getTransaction().registerSynchronization(new Synchronization() {
                @Override
                public void beforeCompletion() {
                    remover.store().resume();
                    mover.resume.run();
                    awaitRecovery(mover.factory, remover.factory());
                    assertThat(lines(mover.factory, to)).isEqualTo(failure == null ? 1 : 0);
                }

                @Override
                public void afterCompletion(int status) {}
            });
        });
        return staysStale(to, mover.factory, remover.factory()) || staysStale(from, mover.factory, remover.factory());
    }
}
