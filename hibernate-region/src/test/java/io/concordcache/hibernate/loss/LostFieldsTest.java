package io.concordcache.hibernate.loss;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.Deployment;
import io.concordcache.hibernate.loss.LossEntities.ByEmail;
import io.concordcache.hibernate.loss.LossEntities.ByEmbeddedId;
import io.concordcache.hibernate.loss.LossEntities.ByIdClass;
import io.concordcache.hibernate.loss.LossEntities.ByUserType;
import io.concordcache.hibernate.loss.LossEntities.Holder;
import io.concordcache.hibernate.loss.LossEntities.InBytes;
import io.concordcache.hibernate.loss.LossEntities.InCompositeUserType;
import io.concordcache.hibernate.loss.LossEntities.InConverter;
import io.concordcache.hibernate.loss.LossEntities.InElement;
import io.concordcache.hibernate.loss.LossEntities.InEmbeddable;
import io.concordcache.hibernate.loss.LossEntities.InJson;
import io.concordcache.hibernate.loss.LossEntities.InJsonList;
import io.concordcache.hibernate.loss.LossEntities.InUserType;
import io.concordcache.hibernate.loss.LossEntities.Referrer;
import io.concordcache.hibernate.loss.LossEntities.ScopedId;
import io.concordcache.raft.log.LogLines;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.query.SelectionQuery;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A value is cached only if a hit gives what the database gives, although Java serialization omits some fields. */
@Tag("slow")
@Tag("each-version")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings({"deprecation", "removal"}) // Hibernate 6.6 has no alternatives
class LostFieldsTest {
    enum Kind {
        PLAIN(Payload.Plain::new, true),
        HELPED(Payload.Helped::new, true),
        RESTORING(Payload.Restoring::new, true),
        TRANSIENT(Payload.Transient::new, false),
        INHERITING(Payload.Inheriting::new, false),
        DERIVING(Payload.Deriving::new, false),
        OMITTING(Payload.Omitting::new, false),
        NESTING(Payload.Nesting::new, false);

        private final Supplier<Payload> constructor;
        private final boolean hasHits;

        Kind(Supplier<Payload> constructor, boolean hasHits) {
            this.constructor = constructor;
            this.hasHits = hasHits;
        }

        Payload of(String sku) {
            return constructor.get().with(sku);
        }
    }

    private Deployment deployment;
    private List<SessionFactory> nodes;
    private SessionFactory uncached;
    private long lastId;

    Deployment.Layout layout() {
        return Deployment.Layout.SINGLE_NODE;
    }

    @BeforeAll
    void open() throws Exception {
        deployment = new Deployment(layout());
        Map<String, Object> settings = newDatabase();
        nodes = deployment.open(settings, LossEntities.ALL);
        settings.put("hibernate.hbm2ddl.auto", "none");
        settings.put("hibernate.cache.use_second_level_cache", "false");
        settings.put("hibernate.cache.use_query_cache", "false");
        uncached = new Databases().open(settings, LossEntities.ALL);
    }

    private static Map<String, Object> newDatabase() {
        return new HashMap<>(Map.of("hibernate.connection.url", "jdbc:h2:mem:" + UUID.randomUUID()));
    }

    @AfterAll
    void close() throws IOException {
        uncached.close();
        nodes.forEach(SessionFactory::close);
        deployment.close();
    }

    private long insert(SessionFactory factory, Holder holder, Payload payload) {
        holder.id = ++lastId;
        holder.set(payload);
        factory.inTransaction(session -> session.persist(holder));
        return holder.id;
    }

    private static SelectionQuery<Object> query(Session session, String hql) {
        return session.createSelectionQuery(hql, Object.class).setCacheable(true);
    }

    /** Uses no transaction, because a flush would write each JSON value that has no {@code equals} again. */
    private static Object read(SessionFactory factory, Function<Session, Object> read) {
        return factory.fromSession(read::apply);
    }

    /** Reads repeatedly on each node. */
    private void assertAsUncached(boolean hasHits, Function<Session, Object> read) {
        Object expected = read(uncached, read);
        for (SessionFactory node : nodes) {
            Runnable check = () -> assertThat(read(node, read)).isEqualTo(expected);
            check.run();
            check.run();
            long selects = Databases.selects(node, check);
            if (hasHits) {
                assertThat(selects).as("statements").isZero();
            }
        }
    }

    static Stream<Arguments> attributes() {
        return Stream.of(
                        InJson.class,
                        InJsonList.class,
                        InEmbeddable.class,
                        InElement.class,
                        InUserType.class,
                        InCompositeUserType.class,
                        InConverter.class)
                .flatMap(type -> Stream.of(Kind.values()).map(kind -> Arguments.of(type, kind)));
    }

    @ParameterizedTest
    @MethodSource("attributes")
    void aHitHasEachFieldAndAnUpdateKeepsIt(Class<? extends Holder> type, Kind kind) throws Exception {
        long id = insert(nodes.get(0), type.getDeclaredConstructor().newInstance(), kind.of("A-1"));
        String fetch = type == InElement.class ? " join fetch h.parcel" : "";
        List<Function<Session, Holder>> reads =
                List.of(
                        session -> session.find(type, id), session -> (Holder)
                                query(session, "from " + type.getSimpleName() + " h" + fetch + " where h.id = " + id)
                                        .getSingleResult());

        boolean hasUserType =
                List.of(InEmbeddable.class, InElement.class, InUserType.class).contains(type);

        for (Function<Session, Holder> read : reads) {
            assertAsUncached(kind.hasHits && (read == reads.getFirst() || !hasUserType), session -> {
                session.setDefaultReadOnly(type == InElement.class); // others get no fetched bag from a result
                return read.apply(session).get().text();
            });
            nodes.get(0).inTransaction(session -> read.apply(session).name += "+");
            uncached.inSession(
                    session -> assertThat(session.find(type, id).get().text())
                            .isEqualTo(kind.of("A-1").text()));
        }
    }

    @ParameterizedTest
    @EnumSource
    void aSelectedColumnHasEachField(Kind kind) {
        long id = insert(nodes.get(0), new InJson(), kind.of("A-1"));

        assertAsUncached(
                kind.hasHits,
                session -> ((LossEntities.Parcel) query(session, "select parcel from InJson where id = " + id)
                                .getSingleResult())
                        .content.text());
    }

    @ParameterizedTest
    @ValueSource(classes = {InJson.class, InJsonList.class, InConverter.class})
    void aHitHasTheTransientFieldsThatALoadFills(Class<? extends Holder> type) throws Exception {
        long id = insert(nodes.get(0), type.getDeclaredConstructor().newInstance(), new Payload.Filled().with("A-1"));
        String hql = "from " + type.getSimpleName() + " where id = " + id;
        boolean hasHits = type == InConverter.class;

        assertAsUncached(hasHits, session -> session.find(type, id).get().text());
        assertAsUncached(
                hasHits,
                session ->
                        ((Holder) query(session, hql).getSingleResult()).get().text());
    }

    @Test
    void aValueHasHitsWhileItsTransientFieldIsEmpty() {
        long id = insert(nodes.get(0), new InJson(), Kind.TRANSIENT.of(null));
        Function<Session, Object> read =
                session -> session.find(InJson.class, id).get().text();
        assertAsUncached(true, read);

        nodes.get(0).inTransaction(session -> {
            InJson holder = session.find(InJson.class, id);
            holder.name = "new";
            holder.get().with("A-1");
        });

        assertAsUncached(false, read);
        assertThat(read(nodes.get(1), read)).isEqualTo("A-1");
    }

    private void assertReadsAsUncached(boolean hasHits, long id, String expected) {
        Function<Session, Object> find =
                session -> session.find(InUserType.class, id).get().text();
        assertThat(read(uncached, find)).isEqualTo(expected);
        assertAsUncached(hasHits, find);
        assertAsUncached(
                false,
                session -> ((Payload) query(session, "select parcel from InUserType where id = " + id)
                                .getSingleResult())
                        .text());
    }

    @Test
    void aFieldThatIsOnlyReadFromTheColumnIsData() {
        long id = insert(nodes.get(0), new InUserType(), new Payload.OnlyRead());
        nodes.get(0)
                .inTransaction(session -> session.createNativeMutationQuery(
                                "update InUserType set parcel = replace(parcel, '}', ',\"sku\":\"A-1\"}') where id = "
                                        + id)
                        .executeUpdate());

        assertReadsAsUncached(false, id, "A-1");
    }

    @Test
    void aJsonTreeKeepsItsDigits() {
        for (String sum : List.of("1.5", "12345678901234567.89")) {
            long id = insert(nodes.get(0), new InUserType(), new Payload.Decimal().with(sum));

            assertReadsAsUncached(sum.equals("1.5"), id, "{\"sums\":[" + sum + "]}");
        }
    }

    @Test
    void aColumnThatVariesCostsNoHits() {
        assertReadsAsUncached(true, insert(nodes.get(0), new InUserType(), new Payload.Stamped().with("A")), "A");

        long id = insert(nodes.get(0), new InJson(), new Payload.Complete().with("A"));
        for (int i = 0; i < 5; i++) {
            nodes.get(0).getCache().evictEntityData(InJson.class, id);
            read(nodes.get(0), session -> session.find(InJson.class, id));
            assertThat(nodes.get(0).getCache().containsEntity(InJson.class, id)).isTrue();
        }
    }

    @Test
    void aSerializedColumnKeepsItsHits() {
        long id = insert(nodes.get(0), new InBytes(), Kind.TRANSIENT.of("A-1"));

        assertAsUncached(true, session -> session.find(InBytes.class, id).get().text());
    }

    /** The first row has the value that the others get if they lose their field. */
    @ParameterizedTest
    @EnumSource(names = {"PLAIN", "HELPED", "RESTORING", "TRANSIENT", "INHERITING", "OMITTING"})
    void keysThatDifferOnlyInALostFieldStayDistinct(Kind kind) {
        List<String> skus = Stream.of(null, "A", "B").toList();
        Map<String, Long> referrers = new HashMap<>();
        for (String sku : skus) {
            ByUserType row = new ByUserType();
            row.id = kind.of(sku);
            row.code = kind.of(sku);
            row.parcel = kind.of(sku);
            row.name = "row " + sku;
            Referrer referrer = new Referrer();
            referrer.id = ++lastId;
            referrer.target = row;
            referrers.put(sku, referrer.id);
            nodes.get(0).inTransaction(session -> Stream.of(row, referrer).forEach(session::persist));
            insert(nodes.get(0), new InUserType(), kind.of(sku));
        }
        // A copy of such an id has another text in the column, with any cache.
        boolean isId = kind != Kind.HELPED;

        for (String sku : skus) {
            assertAsUncached(
                    kind.hasHits,
                    session -> query(session, "select name from ByUserType where parcel = :p")
                            .setParameter("p", kind.of(sku))
                            .list());
            assertAsUncached(kind.hasHits, session -> {
                session.enableFilter("parcel").setParameter("parcel", kind.of(sku));
                return query(session, "select id from InUserType order by id").list();
            });
            assertAsUncached(kind.hasHits, session -> session.find(ByUserType.class, kind.of(sku)).name);
            if (isId) {
                assertAsUncached(
                        false,
                        session -> session.bySimpleNaturalId(ByUserType.class).load(kind.of(sku)).name);
                assertAsUncached(
                        kind.hasHits,
                        session -> session.find(Referrer.class, referrers.get(sku))
                                .target
                                .id()
                                .text());
            }
        }
        nodes.get(0).inTransaction(session -> session.find(ByUserType.class, kind.of("A")).name = "renamed");
        skus.forEach(sku -> assertAsUncached(false, session -> session.find(ByUserType.class, kind.of(sku)).name));
    }

    @Test
    void aNaturalIdLeadsToTheRowOfItsTenant() {
        for (int tenant : new int[] {0, 7}) {
            ByEmbeddedId embedded = new ByEmbeddedId();
            embedded.id = ScopedId.of(tenant);
            embedded.code = "of " + tenant;
            ByIdClass flat = new ByIdClass();
            flat.tenant = tenant;
            flat.code = "of " + tenant;
            nodes.get(0).inTransaction(session -> Stream.of(embedded, flat).forEach(session::persist));
        }

        assertAsUncached(
                false, session -> session.bySimpleNaturalId(ByEmbeddedId.class).load("of 7").id.tenant);
        assertAsUncached(
                false, session -> session.bySimpleNaturalId(ByIdClass.class).load("of 7").tenant);
        assertAsUncached(true, session -> session.find(ByEmbeddedId.class, ScopedId.of(7)).code);
    }

    private static Payload email(String address) {
        return new Payload.Email().with(address);
    }

    @Test
    void aWriteReachesEachEqualIdAndNaturalId() {
        ByEmail row = new ByEmail();
        row.id = email("ann");
        row.code = email("work");
        nodes.get(0).inTransaction(session -> session.persist(row));
        Function<Session, Object> byId = session -> session.find(ByEmail.class, email("Ann")).name;
        Function<Session, Object> byCode =
                session -> session.bySimpleNaturalId(ByEmail.class).load(email("Work")) != null;
        assertAsUncached(true, byId);
        assertAsUncached(false, byCode);

        nodes.get(0).inTransaction(session -> {
            ByEmail found = session.find(ByEmail.class, email("ann"));
            found.name = "renamed";
            found.code = email("home");
        });
        assertAsUncached(true, byId);
        assertAsUncached(false, byCode);

        uncached.inTransaction(session -> session.find(ByEmail.class, email("ann")).name = "changed outside");
        nodes.get(0).getCache().evictEntityData(ByEmail.class, email("ANN"));
        assertAsUncached(true, byId);
    }

    @Test
    void oneWarningNamesTheClassAndTheField() {
        List<SessionFactory> fresh = deployment.open(newDatabase(), InJson.class, ByUserType.class);
        try (SessionFactory node = fresh.get(0);
                SessionFactory other = fresh.get(1);
                LogLines log = new LogLines("io.concordcache")) {
            for (Kind kind : Kind.values()) {
                long id = insert(node, new InJson(), kind.of("A-1"));
                for (int i = 0; i < 2; i++) {
                    node.inSession(session -> session.find(InJson.class, id));
                    node.inSession(session -> query(session, "from InJson").list());
                }
            }
            ByUserType row = new ByUserType();
            row.id = Kind.INHERITING.of("A");
            row.code = Kind.INHERITING.of("A");
            node.inTransaction(session -> session.persist(row));
            node.inSession(
                    session -> session.bySimpleNaturalId(ByUserType.class).load(row.code));

            assertThat(log.all())
                    .filteredOn(line -> !line.contains("clears") && !line.contains("The natural id of"))
                    .satisfiesExactly(
                            line -> assertThat(line).contains("Payload$Transient", "field sku", "transient"),
                            line -> assertThat(line).contains("Payload$Inheriting", "field sku", "Payload$Article"),
                            line -> assertThat(line).contains("Payload$Deriving", "field label", "Payload$Labelled"),
                            line -> assertThat(line).contains("Payload$Omitting", "field sku"));
        }
    }
}
