package io.concordcache.spring.overhead;

import io.concordcache.hibernate.overhead.CostMeter;
import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.raft.member.FreePorts;
import io.concordcache.spring.Boot;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import java.io.Serializable;
import java.math.BigDecimal;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.annotations.NaturalId;
import org.hibernate.annotations.NaturalIdCache;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The operations of {@link SpringCostTest}, on a single node and on a client. */
public final class SpringCostProgram implements CostMeter.Program {
    @Entity(name = "Product")
    @jakarta.persistence.Cacheable
    @NaturalIdCache
    static class Product {
        @Id
        long id;

        @NaturalId
        String code;

        int stock;
    }

    record Rate(String currency, BigDecimal value) implements Serializable {}

    static class Note implements Serializable {
        private static final long serialVersionUID = 1;

        String text = "a note";
    }

    static class Identified {
        long id;
    }

    /** Java serialization would lose its id. */
    static class Ticket extends Identified implements Serializable {
        private static final long serialVersionUID = 1;
    }

    @EnableCaching
    static class Caching {}

    static class Service {
        @Cacheable("rates")
        public Map<String, Rate> rates(int key) {
            return IntStream.range(0, 250)
                    .mapToObj(i -> new Rate("C" + i, BigDecimal.valueOf(i, 2)))
                    .collect(Collectors.toUnmodifiableMap(Rate::currency, rate -> rate));
        }

        @Cacheable("notes")
        public List<Note> notes(int key) {
            return Stream.generate(Note::new).limit(20).collect(Collectors.toCollection(ArrayList::new));
        }

        @CacheEvict("notes")
        public void evictNotes(int key) {}

        @Cacheable("tickets")
        public Ticket ticket(int key) {
            Ticket ticket = new Ticket();
            ticket.id = key;
            return ticket;
        }
    }

    @Override
    public void run(CostMeter meter) {
        LoggingSystem.get(getClass().getClassLoader()).setLogLevel(LoggingSystem.ROOT_LOGGER_NAME, LogLevel.INFO);
        measure(meter, "spring-single-node");
        String address = FreePorts.address();
        try (ConcordCachingProvider server = new ConcordCachingProvider()) {
            server.getCacheManager(URI.create("concord:local?durability=memory&members=" + address), null);
            measure(meter, "spring-client", "concord.servers=" + address);
        }
    }

    private static void measure(CostMeter meter, String setup, String... properties) {
        Boot.with("DataSourceAutoConfiguration", "HibernateJpaAutoConfiguration", "TransactionAutoConfiguration")
                .withUserConfiguration(Caching.class, Service.class)
                .withBean(PersistenceManagedTypes.class, () -> PersistenceManagedTypes.of(Product.class.getName()))
                .withPropertyValues(
                        "concord.hibernate.enabled=true",
                        "spring.jpa.properties.hibernate.cache.use_query_cache=true",
                        "spring.jpa.properties.hibernate.cache.concord.read-timeout=1m")
                .withPropertyValues(properties)
                .run(context -> {
                    measureJpa(meter, setup, context);
                    measureAnnotations(meter, setup, context);
                });
    }

    @SuppressWarnings({"deprecation", "removal"}) // Hibernate 6.6 has no other load by natural id
    private static void measureJpa(CostMeter meter, String setup, ApplicationContext context) {
        EntityManagerFactory factory = context.getBean(EntityManagerFactory.class);
        EntityManager entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
        JdbcTemplate jdbc = new JdbcTemplate(context.getBean(DataSource.class));
        TransactionTemplate writing = context.getBean(TransactionTemplate.class);
        TransactionTemplate readOnly = new TransactionTemplate(writing.getTransactionManager());
        readOnly.setReadOnly(true);
        meter.measure(setup, "EMPTY_TRANSACTION", in(writing, run -> {}));
        meter.measure(setup, "INSERT_OF_ONE", in(writing, run -> {
            Product product = new Product();
            product.id = run;
            product.code = "P" + run;
            entities.persist(product);
        }));
        meter.measure(setup, "READ_ONLY_FIND", in(readOnly, run -> entities.find(Product.class, 0L)));
        meter.measure(
                setup,
                "READ_ONLY_QUERY",
                in(
                        readOnly,
                        run -> entities.createQuery("from Product where id = 0", Product.class)
                                .getResultList()));
        IntConsumer byCode = in(
                readOnly,
                run -> entities.unwrap(Session.class)
                        .bySimpleNaturalId(Product.class)
                        .load("P0"));
        IntConsumer cached = in(
                readOnly,
                run -> entities.createQuery("from Product where id = 1", Product.class)
                        .setHint("org.hibernate.cacheable", true)
                        .getResultList());
        meter.measure(setup, "NATURAL_ID_HIT", () -> byCode.accept(0), byCode);
        meter.measure(setup, "CACHED_QUERY", () -> cached.accept(0), cached);
        meter.measure(setup, "REQUEST_WITH_OPEN_VIEW", run -> {
            try (EntityManager request = factory.createEntityManager()) {
                TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(request));
                byCode.andThen(cached).accept(run);
                request.createQuery("from Product where id = 2", Product.class).getResultList();
                cached.accept(run);
                request.find(Product.class, 3L);
                cached.accept(run);
                Hibernate.initialize(request.getReference(Product.class, 4L));
                cached.accept(run);
                TransactionSynchronizationManager.unbindResource(factory);
            }
        });
        meter.measure(
                setup,
                "ROLLBACK",
                run -> writing.executeWithoutResult(status -> {
                    entities.find(Product.class, 0L).stock++;
                    entities.flush();
                    status.setRollbackOnly();
                }));
        meter.measure(setup, "UPDATE_OF_ONE", in(writing, run -> entities.find(Product.class, 0L).stock++));
        meter.measure(
                setup,
                "UPDATE_AFTER_JDBC",
                in(
                        writing,
                        run -> entities.find(Product.class, 0L).stock +=
                                jdbc.queryForObject("select 1", Integer.class)));
        meter.measure(
                setup, "DELETE_OF_ONE", in(writing, run -> entities.remove(entities.find(Product.class, (long) run))));
    }

    private static void measureAnnotations(CostMeter meter, String setup, ApplicationContext context) {
        Service service = context.getBean(Service.class);
        TransactionTemplate writing = context.getBean(TransactionTemplate.class);
        meter.measure(setup, "ANNOTATED_MISS", service::notes);
        meter.measure(setup, "MISS_WITH_INHERITED_FIELD", service::ticket);
        meter.measure(setup, "IMMUTABLE_HIT", () -> service.rates(0), run -> service.rates(0));
        meter.measure(setup, "MUTABLE_HIT", () -> service.notes(0), run -> service.notes(0));
        meter.measure(setup, "ANNOTATED_EVICTION", service::evictNotes);
        meter.measure(setup, "MISS_IN_TRANSACTION", in(writing, service::notes));
        writing.executeWithoutResult(status -> {
            meter.measure(setup, "OWN_IMMUTABLE_HIT", run -> service.rates(-1));
            meter.measure(setup, "OWN_MUTABLE_HIT", run -> service.notes(-1));
        });
    }

    private static IntConsumer in(TransactionTemplate transactions, IntConsumer action) {
        return run -> transactions.executeWithoutResult(status -> action.accept(run));
    }
}
