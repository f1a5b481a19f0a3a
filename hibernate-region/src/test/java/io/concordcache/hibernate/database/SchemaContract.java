package io.concordcache.hibernate.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.access.DomainAccess;
import io.concordcache.hibernate.database.SchemaEntities.Folder;
import io.concordcache.hibernate.database.SchemaEntities.Note;
import io.concordcache.hibernate.database.SchemaEntities.Page;
import io.concordcache.hibernate.database.SchemaEntities.Word;
import io.concordcache.hibernate.mapping.Role;
import io.concordcache.hibernate.region.RegionContext;
import io.concordcache.hibernate.stress.Database;
import io.concordcache.raft.local.LocalStore;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the cache must learn from each database. The application's role can only select, insert, update and delete. */
@Tag("system")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class SchemaContract {
    static final String NOTE =
            "create table note (id bigint primary key, body varchar(9), weight float4, changed timestamp(6) null, folder bigint)";
    static final String FOLDER = "create table folder (id bigint primary key)";

    Path directory;
    DatabaseServer server;
    String ownerUrl;
    String url;
    LocalStore store;
    SessionFactory factory;

    abstract Database database();

    abstract void grantDataAccess();

    /** Adds a trigger that runs before each row is written. */
    abstract void trigger(String event, String table, String assignment);

    /** Returns the column types for which the two catalogs must agree, besides the standard ones. */
    abstract String furtherColumns();

    /** Returns how many statements the server has run. */
    abstract long statements();

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        this.directory = directory;
        server = DatabaseServer.start(database(), directory).atReadCommitted();
        ownerUrl = server.createDatabase();
        admin("create user clerk");
    }

    @AfterAll
    void stop() throws IOException {
        server.close();
    }

    @BeforeEach
    void createDatabase() {
        ownerUrl = server.createDatabase();
        url = ownerUrl.replace("user=" + DatabaseServer.USER, "user=clerk");
        store = new LocalStore(System::currentTimeMillis);
        grantDataAccess();
    }

    @AfterEach
    void close() {
        closeFactory();
        store.close();
    }

    private void closeFactory() {
        if (factory != null) {
            factory.close();
            factory = null;
        }
    }

    void admin(String... statements) {
        DatabaseServer.execute(server.adminUrl(ownerUrl), statements);
    }

    void open(Class<?>... entities) {
        open(Map.of(), entities);
    }

    void open(Map<String, ?> more, Class<?>... entities) {
        closeFactory();
        Map<String, Object> settings = new HashMap<>(more);
        settings.put("hibernate.connection.url", url);
        settings.put("hibernate.hbm2ddl.auto", "none");
        settings.put("hibernate.cache.concord.store", store);
        factory = new Databases().open(settings, entities);
    }

    /** Asserts that the next reader of the note gets what the database has, and returns whether the commit has cached it. */
    boolean commit(Consumer<Session> write) {
        factory.inTransaction(write::accept);
        boolean isCached = factory.getCache().contains(Note.class, 1L);
        List<Object> served =
                factory.fromTransaction(session -> session.find(Note.class, 1L).state());
        factory.inTransaction(session -> assertThat(served)
                .containsExactly(session.createSelectionQuery("select body, weight, changed from note", Object[].class)
                        .getSingleResult()));
        assertThat(factory.getCache().contains(Note.class, 1L)).isTrue();
        return isCached;
    }

    boolean insert() {
        return commit(session -> session.persist(new Note()));
    }

    boolean update(String body) {
        return commit(session -> session.find(Note.class, 1L).body = body);
    }

    <T> T find(Class<T> type, Object id) {
        return factory.fromTransaction(session -> session.find(type, id));
    }

    @SuppressWarnings("deprecation") // Hibernate 6.6 has no alternative
    private Page page(String slug) {
        return factory.fromTransaction(
                session -> session.bySimpleNaturalId(Page.class).load(slug));
    }

    /** Checks an id and a natural id for which the database finds the row {@code a} by another spelling too. */
    void checkSpellings(String type, String spelling, boolean keepsOthers) {
        admin(
                "create table word (id " + type + " primary key, uses int)",
                "insert into word values ('a', 0), ('b', 0)",
                "create table page (id bigint primary key, slug " + type + ", title text)",
                "insert into page values (1, 'a', '')");
        open(Word.class, Page.class);
        List<String> ids = List.of("a", spelling);
        find(Word.class, "b");
        ids.forEach(id -> find(Word.class, id));
        for (String written : ids) {
            int uses = factory.fromTransaction(session -> ++session.find(Word.class, written).uses);
            ids.forEach(id -> assertThat(find(Word.class, id).uses).isEqualTo(uses));
        }
        admin("update word set uses = 9");
        factory.getCache().evict(Word.class, spelling);
        ids.forEach(id -> assertThat(find(Word.class, id).uses).isEqualTo(9));
        assertThat(factory.getCache().contains(Word.class, "a")).isTrue();
        factory.inTransaction(session -> session.remove(session.find(Word.class, "a")));
        ids.forEach(id -> assertThat(find(Word.class, id)).isNull());
        assertThat(factory.getCache().contains(Word.class, "b")).isEqualTo(keepsOthers);

        ids.forEach(id -> assertThat(page(id)).isNotNull());
        factory.inTransaction(session -> session.find(Page.class, 1L).slug = "c");
        ids.forEach(id -> assertThat(page(id)).isNull());
    }

    @ParameterizedTest
    @ValueSource(strings = {"insert", "update"})
    void aTriggerCostsOnlyTheCommitsThatFireIt(String event) {
        admin(NOTE);
        trigger(event, "note", "new.body = upper(new.body)");
        open(Note.class);

        assertThat(insert()).isEqualTo(event.equals("update"));
        assertThat(update("b")).isEqualTo(event.equals("insert"));
    }

    @Test
    void aTriggerSetsANaturalId() {
        admin("create table page (id bigint primary key, slug varchar(9), title varchar(9))");
        trigger("insert", "page", "new.slug = new.title");
        trigger("update", "page", "new.slug = new.title");
        open(Page.class);

        factory.inTransaction(session -> session.persist(new Page()));
        assertThat(page("written")).isNull();
        assertThat(page("a")).isNotNull();
        factory.inTransaction(session -> session.find(Page.class, 1L).title = "b");
        assertThat(page("a")).isNull();
    }

    @Test
    void aCollectionFiresTheTriggerOfItsElement() {
        admin(NOTE, FOLDER, "insert into folder values (1)");
        trigger("update", "note", "new.body = 'moved'");
        open(Note.class, Folder.class);
        insert();

        commit(session -> session.find(Folder.class, 1L).notes.add(session.find(Note.class, 1L)));
    }

    @Test
    void anUnmappedGeneratedColumnCostsNothing() {
        admin(NOTE, "alter table note add twice bigint generated always as (id * 2) stored");
        open(Note.class);

        assertThat(insert()).isTrue();
        assertThat(update("b")).isTrue();
    }

    @Test
    void theStatementsAtStartupDoNotGrowWithTheTables() {
        admin(FOLDER, NOTE, "create table word (id char(9))", "create table page (id bigint)");
        long few = statementsToOpen(Note.class);
        String child = "note";
        for (int i = 0; i < 10; i++) {
            admin(
                    "create table t" + i + " (id bigint primary key)",
                    "alter table " + child + " add foreign key (id) references t" + i + " (id) on delete cascade");
            child = "t" + i;
        }

        assertThat(statementsToOpen(Note.class, Folder.class, Word.class, Page.class))
                .isPositive()
                .isEqualTo(few);
    }

    private long statementsToOpen(Class<?>... entities) {
        closeFactory();
        long before = statements();
        open(entities);
        return statements() - before;
    }

    @Test
    void theCatalogAgreesWithJdbcMetadata() throws SQLException {
        String home =
                database().name().contains("POSTGRESQL") ? "public" : DatabaseServer.select(url, "select database()");
        admin(
                FOLDER,
                "create schema other",
                "create table other.middle (a bigint, b bigint, primary key (a, b), foreign key (a) references " + home
                        + ".folder (id) on delete cascade)",
                "grant select on other.middle to clerk",
                """
                create table note (id bigint primary key, body varchar(9) default 'x', folder bigint, a bigint, b bigint,
                    c char(3), d decimal(7, 2), e date, f time(2), g timestamp(3) null, h double precision, i int default null, j smallint, k text,
                    twice int generated always as (i * 2) stored, %s,
                    foreign key (folder) references folder (id),
                    foreign key (b, a) references other.middle (a, b) on delete set null on update cascade)""".formatted(furtherColumns()));
        open(Note.class, Folder.class, Word.class);
        RegionContext context = DomainAccess.of(
                        factory.unwrap(SessionFactoryImplementor.class),
                        new Role(Role.Kind.ENTITY, Note.class.getName()))
                .region()
                .context();
        DatabaseSchema schema = context.database().schema();

        try (Connection connection = DriverManager.getConnection(server.adminUrl(ownerUrl))) {
            Set<String> tables = Set.of("note", "folder", "word");
            DatabaseSchema expected = new SchemaReader(
                            connection, new JdbcCatalog(connection), context.mapping(), false)
                    .read(new DatabaseSchema(List.of(), Map.of(), tables), tables);

            assertThat(schema.cascades()).hasSize(4).hasSameElementsAs(expected.cascades());
            assertThat(schema.unknownTables()).containsExactly("word").isEqualTo(expected.unknownTables());
            assertThat(schema.defaulted()).isEqualTo(expected.defaulted());
            assertThat(schema.computed()).isEqualTo(expected.computed());
            assertThat(types(schema)).containsExactlyInAnyOrderElementsOf(types(expected));
            assertThat(schema.columns().get("note.g").scale()).isEqualTo(3);
        }
    }

    /** Drivers make up the sizes of other types. */
    private static List<String> types(DatabaseSchema schema) {
        return schema.columns().entrySet().stream()
                .map(each -> each.getKey() + " " + each.getValue().code()
                        + (each.getKey().matches("note.(body|c|d)")
                                ? " " + each.getValue().size() + ","
                                        + each.getValue().scale()
                                : ""))
                .toList();
    }
}
