package io.concordcache.hibernate.stress;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.PersistenceException;
import jakarta.persistence.Table;
import java.util.List;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import org.hibernate.CacheMode;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;

/** An application thread that has many hits verified by one statement, and changes the same rows. It records no reads. */
final class BatchWorker implements Runnable {
    private static final List<Long> IDS = LongStream.range(0, 128).boxed().toList();
    private static final int STEPS_PER_WRITE = 30;

    @Entity
    @Table(name = "stress_gauge")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    static class Gauge {
        @Id
        long id;

        /** Has few values, so that a state can return while it is being verified. */
        int reading;
    }

    private final SessionFactory factory;
    private final Random random;

    BatchWorker(SessionFactory factory, Random random) {
        this.factory = factory;
        this.random = random;
    }

    static void insertRows(Session session) {
        for (long id : IDS) {
            Gauge gauge = new Gauge();
            gauge.id = id;
            session.persist(gauge);
        }
    }

    @Override
    public void run() {
        while (true) {
            try {
                factory.inTransaction(this::step);
            } catch (PersistenceException e) {
                // rolled back after a lock timeout, a missing leader or an injected failure
            }
            LockSupport.parkNanos(random.nextLong(Workload.ofThisProcess().pauseNanos()));
        }
    }

    @SuppressWarnings({"deprecation", "removal"}) // Hibernate 6.6 has no alternative
    private void step(Session session) {
        List<Gauge> all =
                session.byMultipleIds(Gauge.class).with(CacheMode.NORMAL).multiLoad(IDS);
        if (random.nextInt(STEPS_PER_WRITE) == 0) {
            Gauge changed = all.get(random.nextInt(all.size()));
            changed.reading = (changed.reading + 1) % 3;
        }
    }
}
