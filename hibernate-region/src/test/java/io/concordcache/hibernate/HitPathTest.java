package io.concordcache.hibernate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.concordcache.hibernate.HitEntities.Alarm;
import io.concordcache.hibernate.HitEntities.Asset;
import io.concordcache.hibernate.HitEntities.Bike;
import io.concordcache.hibernate.HitEntities.ByCalendar;
import io.concordcache.hibernate.HitEntities.ByDate;
import io.concordcache.hibernate.HitEntities.ByDatedKey;
import io.concordcache.hibernate.HitEntities.ByZonedTime;
import io.concordcache.hibernate.HitEntities.Card;
import io.concordcache.hibernate.HitEntities.Charter;
import io.concordcache.hibernate.HitEntities.CodeList;
import io.concordcache.hibernate.HitEntities.Coded;
import io.concordcache.hibernate.HitEntities.Gauge;
import io.concordcache.hibernate.HitEntities.Guest;
import io.concordcache.hibernate.HitEntities.Holder;
import io.concordcache.hibernate.HitEntities.House;
import io.concordcache.hibernate.HitEntities.Mayor;
import io.concordcache.hibernate.HitEntities.Note;
import io.concordcache.hibernate.HitEntities.Parcel;
import io.concordcache.hibernate.HitEntities.Ranked;
import io.concordcache.hibernate.HitEntities.Scan;
import io.concordcache.hibernate.HitEntities.Stamp;
import io.concordcache.hibernate.HitEntities.Town;
import io.concordcache.hibernate.HitEntities.Vehicle;
import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.log.LogLines;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.TimeZone;
import java.util.stream.Stream;
import org.hibernate.CacheMode;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.query.SelectionQuery;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A hit gives the answer of the database, also where Hibernate's hit path alone does not. */
@Tag("each-version")
@Tag("slow")
class HitPathTest {
    private static SessionFactory open(Class<?>... types) {
        return new Databases()
                .open(Map.of("hibernate.cache.concord.store", new LocalStore(System::currentTimeMillis)), types);
    }

    private static SessionFactory openWith(Object row) {
        SessionFactory factory = open(row.getClass());
        factory.inTransaction(session -> session.persist(row));
        return factory;
    }

    static Stream<List<Class<?>>> mappings() {
        // Hibernate 6.6 has no JSON embeddables on H2.
        Stream<List<Class<?>>> json = org.hibernate.Version.getVersionString().startsWith("6.")
                ? Stream.empty()
                : Stream.of(List.of(Parcel.class));
        return Stream.concat(
                json,
                Stream.of(
                        List.of(Coded.class),
                        List.of(CodeList.class),
                        List.of(Guest.class),
                        List.of(Alarm.class),
                        List.of(Gauge.class),
                        List.of(HitEntities.Lap.class),
                        List.of(HitEntities.Reform.class),
                        List.of(Vehicle.class, Bike.class),
                        List.of(Holder.class, Card.class),
                        List.of(Mayor.class, Town.class)));
    }

    @ParameterizedTest
    @MethodSource("mappings")
    void theAnswersAreThoseWithoutACache(List<Class<?>> types) throws ReflectiveOperationException {
        MappingLimitationsTest.assertSameAnswers(types.toArray(Class<?>[]::new));
    }

    @Test
    void anEntityWithALobIsReadFromTheDatabase() {
        try (SessionFactory factory = openWith(new Scan())) {

            factory.inTransaction(session -> session.createNativeMutationQuery("update Scan set body = 'text'")
                    .executeUpdate());

            factory.inTransaction(
                    session -> assertThat(session.find(Scan.class, 0L).body).isNotNull());
            assertThat(factory.getCache().contains(Scan.class, 0L)).isFalse();
        }
    }

    @Test
    void eachLimitationIsReportedOnce() throws ReflectiveOperationException {
        try (LogLines log = new LogLines("io.concordcache")) {
            MappingLimitationsTest.assertSameAnswers(
                    Coded.class, Holder.class, Card.class, Ranked.class, Mayor.class, Town.class);

            assertThat(List.of("$Coded ", "Holder.card", "Ranked.place", "eager references"))
                    .allSatisfy(name -> assertThat(log.all())
                            .filteredOn(line -> line.contains(name))
                            .hasSize(1));
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {ByCalendar.class, ByZonedTime.class, ByDate.class, ByDatedKey.class})
    void aDeleteInvalidatesEachFormOfATime(Class<?> type) throws ReflectiveOperationException {
        Object row = type.getDeclaredConstructor().newInstance();
        Object id = type.getDeclaredField("id").get(row);
        try (SessionFactory factory = openWith(row)) {
            factory.inTransaction(session -> assertThat(session.find(type, id)).isNotNull());
            factory.inTransaction(session -> session.createSelectionQuery("from " + type.getSimpleName(), type)
                    .list()
                    .forEach(session::remove));

            factory.inTransaction(session -> assertThat(session.find(type, id)).isNull());
        }
    }

    @Test
    void theParentOfADerivedIdIsCached() {
        try (SessionFactory factory = open(HitEntities.Driver.class, HitEntities.Licence.class)) {
            factory.inTransaction(session -> session.persist(new HitEntities.Driver()));

            assertThat(factory.getCache().contains(HitEntities.Driver.class, 0L))
                    .isTrue();
        }
    }

    @Test
    @SuppressWarnings({"deprecation", "removal"}) // Hibernate 6.6 has no alternative
    void aRoundedNaturalIdIsNotFoundByTheWrittenValue() {
        HitEntities.Slot slot = new HitEntities.Slot();
        try (SessionFactory factory = openWith(slot)) {
            factory.inTransaction(session -> assertThat(
                            session.bySimpleNaturalId(HitEntities.Slot.class).load(slot.begins))
                    .isNull());
        }
    }

    @Test
    void aReadOnlyFindHitsAndIsNotWritten() {
        try (SessionFactory factory = openWith(new Item(1, "old"))) {
            assertThat(Databases.selects(
                            factory,
                            () -> factory.inTransaction(session -> {
                                session.find(Item.class, 1L, Map.of("org.hibernate.readOnly", true)).name = "new";
                                assertThat(session.isDefaultReadOnly()).isFalse();
                            })))
                    .isZero();
        }
    }

    @Test
    void aReadOnlySessionTreatsCollectionsAlikeOnAHitAndAMiss() {
        try (SessionFactory factory = openWith(new Note())) {
            factory.inTransaction(session -> session.find(Note.class, 0L));
            List<Boolean> isRejected = Stream.of(CacheMode.NORMAL, CacheMode.IGNORE)
                    .map(mode -> {
                        if (mode == CacheMode.IGNORE) {
                            factory.getCache().evictAllRegions();
                        }
                        return catchThrowable(() -> factory.inTransaction(session -> {
                                    session.setDefaultReadOnly(true);
                                    session.find(Note.class, 0L).marks.add(mode.name());
                                }))
                                != null;
                    })
                    .toList();

            assertThat(isRejected.get(0)).isEqualTo(isRejected.get(1));
        }
    }

    @Test
    void anImmutableEntityIsReadOnlyOnAHit() {
        try (SessionFactory factory = openWith(new Charter())) {
            factory.inTransaction(session -> {
                Charter charter = session.find(Charter.class, 0L);
                assertThat(session.isReadOnly(charter)).isTrue();
                charter.signers.add("a");
            });

            assertThat(factory.getStatistics().getSecondLevelCacheHitCount()).isOne();
        }
    }

    @Test
    void persistingADuplicateFailsInTheDatabase() {
        try (SessionFactory factory = openWith(new Item(1, "old"))) {
            assertThatThrownBy(() -> factory.inTransaction(session -> session.persist(new Item(1, "new"))))
                    .hasRootCauseInstanceOf(SQLException.class);
        }
    }

    @Test
    void theIdOfARemovedReferenceCanBeUsedAgain() {
        try (SessionFactory factory = openWith(new Item(1, "old"))) {
            factory.inTransaction(session -> {
                session.remove(session.getReference(Item.class, 1L));
                session.persist(new Item(1, "new"));
            });

            factory.inTransaction(
                    session -> assertThat(session.find(Item.class, 1L).name).isEqualTo("new"));
        }
    }

    @Test
    void sessionsDoNotShareADateThatIsMappedAsImmutable() {
        try (SessionFactory factory = openWith(new Stamp())) {
            for (int i = 0; i < 3; i++) {
                factory.inTransaction(session -> {
                    Stamp stamp = session.find(Stamp.class, 0L);
                    assertThat(stamp.sold).hasTime(1_000_000);
                    stamp.sold.setTime(0);
                });
            }
        }
    }

    @Test
    void aSessionWithItsOwnTimeZoneSharesNoTimes() {
        try (SessionFactory factory = openWith(new Stamp())) {
            try (Session session = factory.withOptions()
                    .jdbcTimeZone(TimeZone.getTimeZone("GMT+01:23"))
                    .openSession()) {
                assertThat(session.find(Stamp.class, 0L).printed.getTime()).isNotEqualTo(1_000_000);
            }

            factory.inTransaction(
                    session -> assertThat(session.find(Stamp.class, 0L).printed).hasTime(1_000_000));
        }
    }

    @Test
    void anUpdateThatSkipsColumnsIsCachedOnlyByTheNextLoad() {
        try (SessionFactory factory = openWith(new Note())) {
            factory.inTransaction(session -> session.find(Note.class, 0L).title = "first");
            assertThat(factory.getCache().contains(Note.class, 0L)).isFalse();
            factory.inTransaction(session -> session.find(Note.class, 0L));
            assertThat(factory.getCache().contains(Note.class, 0L)).isTrue();

            factory.inTransaction(session -> {
                Note note = session.find(Note.class, 0L);
                note.title = "second";
                note.created = null;
            });
            factory.inTransaction(
                    session -> assertThat(session.find(Note.class, 0L).created).isNotNull());

            for (CacheMode mode : List.of(CacheMode.NORMAL, CacheMode.IGNORE)) {
                factory.inTransaction(session -> {
                    SelectionQuery<Note> masked = session.createNativeQuery(
                            "select id, version, title, created, 'masked' body from Note", Note.class);
                    masked.setCacheMode(mode).getSingleResult().title = mode.name();
                });
                factory.inTransaction(
                        session -> assertThat(session.find(Note.class, 0L).body).isEqualTo("old"));
            }
        }
    }

    @Test
    void anUpdateOfOneTableDoesNotHideAnotherTransactionsUpdateOfTheOther() {
        try (SessionFactory factory = open(Asset.class, House.class)) {
            factory.inTransaction(session -> session.persist(new House()));
            factory.inTransaction(session -> {
                session.find(House.class, 0L).price = 1;
                factory.inTransaction(other -> other.find(House.class, 0L).rooms = 2);
            });

            factory.inTransaction(
                    session -> assertThat(session.find(House.class, 0L).rooms).isEqualTo(2));
        }
    }
}
