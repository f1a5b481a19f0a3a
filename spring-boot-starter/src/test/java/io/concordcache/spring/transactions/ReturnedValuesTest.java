package io.concordcache.spring.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.raft.member.StoreRole;
import io.concordcache.spring.Boot;
import io.concordcache.spring.compat.FlushWatcher;
import io.concordcache.transactions.StoreFixture;
import jakarta.persistence.CascadeType;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.FetchType;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.MappedSuperclass;
import jakarta.persistence.PostUpdate;
import jakarta.persistence.Transient;
import jakarta.persistence.Version;
import java.io.IOException;
import java.io.Serializable;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Date;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.cache.configuration.MutableConfiguration;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.UpdateTimestamp;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.boot.context.annotation.Configurations;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cache.Cache;
import org.springframework.cache.jcache.JCacheCacheManager;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** What a transaction caches if its caller or Hibernate changes a value after the call. */
@Tag("slow")
class ReturnedValuesTest {
    private static final Runnable NOTHING = () -> {};

    @Entity(name = "ReturnedCard")
    @SuppressWarnings("serial")
    static class Card implements Serializable {
        @Id
        @GeneratedValue
        Long id;

        @Version
        int version;

        String number = "4711";

        @Transient
        String note = "";

        @Transient
        boolean isSaved;

        @UpdateTimestamp
        Instant updated;

        @ManyToOne(fetch = FetchType.LAZY, cascade = CascadeType.PERSIST)
        Holder holder = new Holder();

        @ElementCollection
        List<String> tags = new ArrayList<>(List.of("gold"));

        @PostUpdate
        void markSaved() {
            isSaved = !note.isEmpty();
        }

        @Override
        public String toString() {
            return number + note + " v" + version;
        }
    }

    @Entity(name = "CardHolder")
    @SuppressWarnings("serial")
    static class Holder implements Serializable {
        @Id
        @GeneratedValue
        Long id;

        String name = "Ann";

        void rename(String to) {
            name = to;
        }

        @Override
        public String toString() {
            return name;
        }
    }

    @MappedSuperclass
    static class Aggregate {
        @Id
        @GeneratedValue
        Long id;

        transient List<String> events = new ArrayList<>();
    }

    @Entity(name = "Wallet")
    @SuppressWarnings("serial")
    static class Wallet extends Aggregate implements Serializable {
        @Override
        public String toString() {
            return id == null ? "without id" : "with id";
        }
    }

    record CardDto(Long id, int version) implements Serializable {}

    record Page(List<?> content, Date printed) {}

    @Nested
    class OnASingleNode extends Cases {
        OnASingleNode() {
            super(StoreRole.SINGLE_NODE);
        }
    }

    @Nested
    class OnAClient extends Cases {
        OnAClient() {
            super(StoreRole.CLIENT);
        }
    }

    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    abstract static class Cases {
        private final StoreRole role;
        private final Deque<AutoCloseable> opened = new ArrayDeque<>();
        private SpringMethods methods;
        private JCacheCacheManager caches;
        private EntityManager entities;

        Cases(StoreRole role) {
            this.role = role;
        }

        @BeforeAll
        void start() throws IOException {
            SessionFactory factory = new org.hibernate.cfg.Configuration()
                    .addAnnotatedClass(Card.class)
                    .addAnnotatedClass(Holder.class)
                    .addAnnotatedClass(Wallet.class)
                    .setProperty("hibernate.connection.url", "jdbc:h2:mem:" + UUID.randomUUID())
                    .setProperty("hibernate.cache.use_second_level_cache", "false")
                    .setProperty("hibernate.hbm2ddl.auto", "create")
                    .buildSessionFactory();
            opened.push(factory);
            ConcordCacheManager store = StoreFixture.start(role, "limits.value=1MB", opened);
            store.createCache("prices", new MutableConfiguration<>());
            store.createCache("counters", new MutableConfiguration<>());
            AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
            context.registerBean("concord", ConcordCacheManager.class, () -> store);
            context.registerBean(JpaTransactionManager.class, () -> new JpaTransactionManager(factory));
            context.register(SpringRulesContract.Defaults.class, SpringMethods.class);
            context.register(Configurations.getClasses(Boot.autoConfigurations("TransactionAutoConfiguration")));
            TestPropertyValues.of("concord.annotations.direct-puts=guarded").applyTo(context);
            context.refresh();
            opened.push(context);
            methods = context.getBean(SpringMethods.class);
            caches = context.getBean(JCacheCacheManager.class);
            entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
        }

        @AfterAll
        void stop() throws Exception {
            while (!opened.isEmpty()) {
                opened.pop().close();
            }
        }

        /** Runs a transaction with a new key and a loaded card, and returns what the key has afterwards. */
        private String cachedAfter(BiConsumer<String, Card> work) {
            Card saved = new Card();
            methods.newTransaction(() -> entities.persist(saved));
            String key = UUID.randomUUID().toString();
            methods.newTransaction(() -> work.accept(key, entities.find(Card.class, saved.id)));
            return methods.get(key, () -> "miss").toString();
        }

        @Test
        void aManagedEntityIsTakenAsOfTheCommitInAnyWrapper() {
            for (Function<Card, Object> wrapper : List.<Function<Card, Object>>of(
                    card -> card,
                    Optional::of,
                    List::of,
                    card -> Map.of("card", card),
                    card -> Collections.unmodifiableSet(new HashSet<>(Set.of(card))),
                    card -> new Page(Arrays.asList(card, null), new Date(0)))) {
                assertThat(cachedAfter((key, card) -> {
                            methods.put(key, wrapper.apply(card), NOTHING);
                            card.number = "4712";
                            card.tags.add("new");
                            card.holder.rename("Bea");
                        }))
                        .contains("4712 v1");
            }
        }

        @Test
        void soIsAnUnversionedOneBehindAProxy() {
            assertThat(cachedAfter((key, card) -> {
                        methods.put(key, card.holder, () -> card.holder.rename("Bea"));
                        card.holder.rename("Cem");
                    }))
                    .isEqualTo("Cem");
        }

        @Test
        void soIsOneThatABatchFlushesAndClears() {
            assertThat(cachedAfter((key, card) -> {
                        methods.put(key, card, () -> card.number = "4712");
                        entities.flush();
                        entities.clear();
                    }))
                    .isEqualTo("4712 v1");
        }

        @Test
        void aChangeThatIsNotFlushedLeavesThePutEmpty() {
            for (BiConsumer<Card, Page> caller : List.<BiConsumer<Card, Page>>of(
                    (card, page) -> card.note = "private",
                    (card, page) -> page.printed.setTime(1),
                    (card, page) -> page.content.clear(),
                    (card, page) -> {
                        Holder loaded = (Holder) Hibernate.unproxy(card.holder);
                        entities.flush();
                        entities.clear();
                        loaded.rename("****");
                    },
                    (card, page) -> {
                        entities.flush();
                        entities.detach(card);
                        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                            @Override
                            public void beforeCommit(boolean isReadOnly) {
                                card.number = "****";
                            }
                        });
                    },
                    (card, page) -> {
                        entities.flush();
                        entities.detach(card);
                        card.number = "****";
                    },
                    (card, page) -> {
                        entities.flush();
                        entities.unwrap(Session.class).setReadOnly(card, true);
                        card.number = "****";
                    })) {
                assertThat(cachedAfter((key, card) -> {
                            Page page = new Page(new ArrayList<>(List.of(card)), new Date(0));
                            methods.put(key, page, () -> card.number = "4712");
                            caller.accept(card, page);
                        }))
                        .isEqualTo("miss");
            }
        }

        @Test
        void theStateOfTheCommitLosesNoInheritedId() {
            assertThat(cachedAfter((key, card) -> {
                        Wallet wallet = new Wallet();
                        methods.put(key, wallet, () -> entities.persist(wallet));
                        wallet.events.add("opened");
                    }))
                    .isIn("with id", "miss");
        }

        @Test
        void aDtoIsNotCachedWithTheVersionFromBeforeTheFlush() {
            assertThat(cachedAfter((key, card) -> {
                        card.number = "4712";
                        methods.put(key, card.toString(), NOTHING);
                    }))
                    .isEqualTo("miss");
            assertThat(cachedAfter((key, card) -> {
                        card.number = "4712";
                        methods.put(key, card.toString(), NOTHING);
                        entities.createQuery("from ReturnedCard", Card.class).getResultList();
                        entities.clear();
                    }))
                    .isEqualTo("miss");
        }

        @Test
        void aDtoIsCachedIfTheFlushChangesNoEntity() {
            assertThat(cachedAfter((key, card) -> {
                        card.number = "4712";
                        entities.flush();
                        methods.put(key, card.toString(), NOTHING);
                    }))
                    .isEqualTo("4712 v1");
            assertThat(cachedAfter((key, card) -> methods.put(key, "Bea", () -> card.holder.rename("Bea"))))
                    .isEqualTo("Bea");
        }

        /** With open-in-view, one session can serve thousands of transactions. */
        @Test
        void aFlushAsksNoTransactionThatHasEnded() {
            List<String> asked = new ArrayList<>();
            methods.newTransaction(() -> {
                FlushWatcher.watch(entities, () -> asked.add("ended"), () -> {}, CompletableFuture.completedFuture(1));
                FlushWatcher.watch(entities, () -> asked.add("open"), () -> {}, new CompletableFuture<>());
                entities.flush();
            });
            assertThat(asked).containsOnly("open");
        }

        @Test
        void theSameHoldsForTheMethodsOwnTransaction() {
            Card card = new Card();
            methods.newTransaction(() -> entities.persist(card));
            Supplier<Card> managed = () -> entities.find(Card.class, card.id);
            List<Card> returned = new ArrayList<>();

            methods.transactionalPut("versioned", "4712 v0", () -> managed.get().number = "4712");
            methods.transactionalPut("plain", "Bea", () -> managed.get().holder.rename("Bea"));
            methods.transactionalPut("entity", returned, () -> {
                returned.add(managed.get());
                managed.get().number = "4713";
            });

            assertThat(Stream.of("versioned", "plain", "entity").map(key -> methods.get(key, () -> "miss")))
                    .map(Object::toString)
                    .containsExactly("miss", "Bea", "[4713 v2]");
        }

        @Test
        void aDtoIsNotStoredIfItsEntityHasLeftTheSession() {
            Card card = new Card();
            methods.newTransaction(() -> entities.persist(card));
            methods.transactionalPut("dto", new CardDto(card.id, 0), () -> {
                entities.find(Card.class, card.id).number = "4712";
                entities.flush();
                entities.clear();
            });
            assertThat(methods.get("dto", () -> "miss")).isEqualTo("miss");
        }

        @Test
        void aDtoIsStoredOnlyIfItHasTheVersionOfItsMethodsFlush() {
            for (BiConsumer<Object, Runnable> put : List.<BiConsumer<Object, Runnable>>of(
                    (dto, body) -> methods.transactionalPut("dto", dto, body),
                    (dto, body) -> methods.newTransaction(() -> methods.put("dto", dto, body)))) {
                for (int version : new int[] {0, 1}) {
                    Card card = new Card();
                    methods.newTransaction(() -> entities.persist(card));
                    CardDto dto = new CardDto(card.id, version);
                    put.accept(dto, () -> {
                        entities.find(Card.class, card.id).number = "4712";
                        entities.flush();
                    });
                    assertThat(methods.get("dto", () -> "miss")).isEqualTo(version == 1 ? dto : "miss");
                }
            }
        }

        @Test
        void aMaskedDtoIsNotPublished() {
            assertThat(cachedAfter((key, card) ->
                            ((String[]) methods.put(key, new String[] {card.number}, NOTHING))[0] = "****"))
                    .isEqualTo("miss");
        }

        @Test
        void aLoadIsCachedAsItWasReturned() {
            assertThat(cachedAfter((key, card) ->
                            ((List<?>) methods.get(key, () -> new ArrayList<>(List.of("b", "a")))).sort(null)))
                    .isEqualTo("[b, a]");
            assertThat(cachedAfter((key, card) -> {
                        ((List<?>) methods.get(key, () -> new ArrayList<>(List.of(card)))).clear();
                        card.note = "private";
                    }))
                    .isEqualTo("[4711 v0]");
            assertThat(cachedAfter((key, card) -> {
                        entities.detach(card);
                        methods.get(key, () -> card);
                        card.number = "****";
                    }))
                    .isEqualTo("4711 v0");
        }

        @Test
        void aReadOnlyTransactionCachesALoadWhoseAssociationItLoadsLater() {
            Card saved = new Card();
            methods.newTransaction(() -> entities.persist(saved));

            methods.readOnly(() -> {
                entities.createNativeQuery("update CardHolder set name = name").executeUpdate();
                Card card = entities.find(Card.class, saved.id);
                methods.get("read-only", () -> card);
                Hibernate.initialize(card.tags);
            });

            assertThat(methods.get("read-only", () -> "miss")).hasToString("4711 v0");
        }

        @Test
        void aLoadIsDroppedIfItsEntityChanges() {
            assertThat(cachedAfter((key, card) -> {
                        methods.get(key, () -> List.of(card));
                        card.number = "4712";
                    }))
                    .isEqualTo("miss");
        }

        @Test
        void noLazyAssociationIsLoaded() {
            assertThat(cachedAfter((key, card) -> {
                        methods.get(key + " list", () -> List.of(card));
                        methods.put(key, card, NOTHING);
                        assertThat(List.of(card.tags, card.holder).stream().map(Hibernate::isInitialized))
                                .containsOnly(false);
                    }))
                    .isEqualTo("4711 v0");
        }

        @Test
        void aGuardedDirectPutKeepsItsValueAndFollowsItsEntity() {
            Cache counters = caches.getCache("counters");

            cachedAfter((key, card) -> {
                List<String> buffer = new ArrayList<>(List.of("put"));
                counters.put("buffer", buffer);
                counters.put("card", card);
                buffer.clear();
                card.number = "4712";
            });

            assertThat(List.of(
                            counters.get("buffer").get(), counters.get("card").get()))
                    .hasToString("[[put], 4712 v1]");
        }
    }
}
