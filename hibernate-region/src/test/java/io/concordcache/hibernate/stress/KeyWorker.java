package io.concordcache.hibernate.stress;

import io.concordcache.hibernate.compat.connection.ConnectionObserver;
import io.concordcache.hibernate.stress.Observation.Kind;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Index;
import jakarta.persistence.MappedSuperclass;
import jakarta.persistence.PersistenceException;
import jakarta.persistence.Table;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.Transaction;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.query.SelectionQuery;

/**
 * An application thread that queries unversioned cards by key, so that most results survive most writes. It writes through entities that may be
 * stale, bulk statements and JDBC. In an older version of the application, cards have no owner, and the thread only writes.
 */
final class KeyWorker implements Runnable {
    /** Their ids follow those of the rows, so that both share one history. */
    static final int CARDS = 8;

    static final String OLDER_VERSION = "stress.older-version";

    private static final boolean IS_OLDER = Boolean.getBoolean(OLDER_VERSION);
    private static final int OWNERS = 6;
    private static final int READS_PER_STEP = 4;
    private static final long LONGEST_EDIT_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    @MappedSuperclass
    abstract static class AnyCard {
        @Id
        long id;

        String content;
    }

    @Entity(name = "Card")
    @Table(name = "stress_card", indexes = @Index(columnList = "owner"))
    static class Card extends AnyCard {
        String owner;
    }

    @Entity(name = "Card")
    @Table(name = "stress_card")
    static class OlderCard extends AnyCard {}

    private final SessionFactory factory;
    private final ObservationLog notes;
    private final int firstId;
    private final Random random;
    private final long pauseNanos;

    KeyWorker(SessionFactory factory, ObservationLog notes, int firstId, Random random, long pauseNanos) {
        this.factory = factory;
        this.notes = notes;
        this.firstId = firstId;
        this.random = random;
        this.pauseNanos = pauseNanos;
    }

    static Class<? extends AnyCard> entity() {
        return IS_OLDER ? OlderCard.class : Card.class;
    }

    @Override
    public void run() {
        while (true) {
            try {
                // A write of the older version outdates all results.
                if (random.nextInt(IS_OLDER ? 150 : 12) == 0) {
                    write(id());
                }
                for (int i = 0; i < READS_PER_STEP && !IS_OLDER; i++) {
                    read();
                }
            } catch (PersistenceException | WriteAttempt.Injected e) {
                // rolled back after a write conflict, a missing leader or an injected failure
            }
            LockSupport.parkNanos(random.nextLong(pauseNanos) * (Workload.pace == Workload.Pace.SLOW ? 20 : 1));
        }
    }

    private long id() {
        return firstId + random.nextInt(CARDS);
    }

    private String owner() {
        return "owner-" + random.nextInt(OWNERS);
    }

    // Reads

    private void read() {
        long from = System.nanoTime();
        if (random.nextBoolean()) {
            factory.inSession(session -> read(session, from));
        } else {
            factory.inTransaction(session -> read(session, from));
        }
    }

    private void read(Session session, long from) {
        long id = id();
        String owner = owner();
        switch (random.nextInt(4)) {
            case 0 -> {
                Card card = query(session, "from Card where id = ?1", Card.class, id)
                        .uniqueResult();
                notes.read(
                        Kind.ROW,
                        id,
                        from,
                        word(card == null ? null : card.content),
                        word(card == null ? null : card.owner));
            }
            case 1 -> {
                List<Long> ids = query(session, "select id from Card where owner = ?1", Long.class, owner)
                        .list();
                for (long each = firstId; each < firstId + CARDS; each++) {
                    notes.read(Kind.NAMED, each, from, owner, String.valueOf(ids.contains(each)));
                }
            }
            case 2 -> {
                for (Card card : query(session, "from Card where owner in (?1, 'owner-0')", Card.class, owner)
                        .list()) {
                    notes.read(Kind.ROW, card.id, from, card.content, card.owner);
                }
            }
            default -> {
                for (Object[] row : query(
                                session, "select id, content from Card where owner = ?1", Object[].class, owner)
                        .list()) {
                    notes.read(Kind.ROW, (Long) row[0], from, (String) row[1], owner);
                }
            }
        }
    }

    private static <T> SelectionQuery<T> query(Session session, String hql, Class<T> type, Object key) {
        return session.createSelectionQuery(hql, type).setParameter(1, key).setCacheable(true);
    }

    private static String word(String value) {
        return Objects.requireNonNullElse(value, Observation.NONE);
    }

    // Writes

    private void write(long id) {
        try (Session session = factory.openSession()) {
            Transaction transaction = session.beginTransaction();
            try {
                AnyCard card =
                        query(session, "from Card where id = ?1", entity(), id).uniqueResult();
                if (random.nextInt(3) == 0) {
                    transaction.commit();
                    LockSupport.parkNanos(random.nextLong(LONGEST_EDIT_NANOS));
                    transaction = session.beginTransaction();
                }
                WriteAttempt attempt = new WriteAttempt(notes, random);
                transaction.registerSynchronization(attempt);
                Connection connection = ConnectionObserver.connectionOf((SharedSessionContractImplementor) session);
                if (card != null && random.nextInt(10) == 0) {
                    session.remove(card);
                    session.flush();
                    attempt.changed(id, Observation.NONE, Observation.NONE, Observation.NONE);
                } else {
                    change(session, connection, id, card);
                    recordState(connection, id, attempt);
                }
                attempt.takeSequenceNumbers(connection);
                transaction.commit();
            } catch (SQLException e) {
                throw new PersistenceException(e);
            } finally {
                if (transaction.getStatus().canRollback()) {
                    transaction.rollback();
                }
            }
        }
    }

    private void change(Session session, Connection connection, long id, AnyCard card) throws SQLException {
        boolean moves = !IS_OLDER && random.nextBoolean();
        String column = moves ? "owner" : "content";
        String value = moves ? owner() : UUID.randomUUID().toString();
        int route = random.nextInt(8);
        if (card == null) {
            AnyCard added = IS_OLDER ? new OlderCard() : new Card();
            added.id = id;
            added.content = UUID.randomUUID().toString();
            session.persist(set(added, moves, value));
        } else if (route < 2) {
            session.createMutationQuery(
                            "update Card set " + column + " = ?1 where " + (route == 0 ? "id" : "id + 0") + " = ?2")
                    .setParameter(1, value)
                    .setParameter(2, id)
                    .executeUpdate();
        } else if (route == 2) {
            try (PreparedStatement update =
                    connection.prepareStatement("update stress_card set " + column + " = ? where id = ?")) {
                update.setString(1, value);
                update.setLong(2, id);
                update.executeUpdate();
            }
        } else if (route == 3) {
            session.detach(card);
            var _ = session.merge(set(card, moves, value));
        } else {
            set(card, moves, value);
        }
        session.flush();
    }

    private static AnyCard set(AnyCard card, boolean moves, String value) {
        if (moves) {
            ((Card) card).owner = value;
        } else {
            card.content = value;
        }
        return card;
    }

    /** Asks the database, because the session's view may be stale. If the row is missing, the transaction has changed nothing. */
    private static void recordState(Connection connection, long id, WriteAttempt attempt) throws SQLException {
        try (PreparedStatement look =
                connection.prepareStatement("select content, owner from stress_card where id = ? for update")) {
            look.setLong(1, id);
            try (ResultSet row = look.executeQuery()) {
                if (row.next()) {
                    attempt.changed(id, row.getString(1), word(row.getString(2)), Observation.NONE);
                }
            }
        }
    }
}
