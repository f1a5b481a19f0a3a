package io.concordcache.hibernate.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.Deployment;
import io.concordcache.hibernate.PostgresqlReplica;
import io.concordcache.hibernate.PostgresqlServer;
import io.concordcache.hibernate.WithoutReadTimeout;
import io.concordcache.hibernate.database.SchemaEntities.Folder;
import io.concordcache.hibernate.database.SchemaEntities.Link;
import io.concordcache.hibernate.database.SchemaEntities.Note;
import io.concordcache.hibernate.database.SchemaEntities.Summary;
import io.concordcache.hibernate.stress.Database;
import io.concordcache.raft.log.LogLines;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Stream;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.context.spi.CurrentTenantIdentifierResolver;
import org.hibernate.fixture.ListedProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

class PostgresqlSchemaTest extends SchemaContract {
    private static final String SECURED = NOTE + """
            ; insert into note (id, body, folder) values (1, 'a', 1);
            alter table note enable row level security;
            create policy own on note using (body = current_setting('app.tenant', true))""";
    private static final String OVERRIDE = "hibernate.cache.concord.row-level-security";

    private int roleSuffix;

    @Override
    Database database() {
        return Database.POSTGRESQL;
    }

    @Override
    void grantDataAccess() {
        admin(
                "alter default privileges grant select, insert, update, delete on tables to clerk, app",
                "alter default privileges grant usage on schemas to clerk",
                "alter user clerk nobypassrls",
                "alter user clerk set log_statement = 'all'");
    }

    @Override
    void trigger(String event, String table, String assignment) {
        admin(
                "create function on_%s() returns trigger language plpgsql as $$ begin %s; return new; end $$"
                        .formatted(event, assignment),
                "create trigger on_%1$s before %1$s on %2$s for each row execute function on_%1$s()"
                        .formatted(event, table));
    }

    @Override
    String furtherColumns() {
        return "l real, m uuid, n jsonb, o boolean, p timestamptz, q numeric, r oid";
    }

    @Override
    long statements() {
        try (Stream<String> lines = Files.lines(directory.resolve("server.log"))) {
            return lines.filter(line -> line.matches(".*LOG: +(execute|statement).*"))
                    .count();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private <T> T with(String setting, String value, Function<Session, T> read) {
        return factory.fromTransaction(session -> {
            session.createNativeQuery("select set_config(?1, ?2, true)", String.class)
                    .setParameter(1, setting)
                    .setParameter(2, value)
                    .getSingleResult();
            return read.apply(session);
        });
    }

    private <T> T as(String tenant, Function<Session, T> read) {
        return with("app.tenant", tenant, read);
    }

    private static List<Integer> countNotes(Session session) {
        return List.of(
                session.find(Note.class, 1L) == null ? 0 : 1,
                session.createSelectionQuery("select body from note", String.class)
                        .setCacheable(true)
                        .list()
                        .size(),
                session.createNativeQuery("select body from note", String.class)
                        .setCacheable(true)
                        .list()
                        .size());
    }

    private void assertTenantsAreSeparate() {
        assertThat(as("a", PostgresqlSchemaTest::countNotes)).containsOnly(1);
        assertThat(as("b", PostgresqlSchemaTest::countNotes)).containsOnly(0);
        assertThat(factory.getCache().contains(Note.class, 1L)).isFalse();
    }

    void assertNotesAreCached() {
        as("a", PostgresqlSchemaTest::countNotes);
        assertThat(Databases.selects(factory, () -> factory.inTransaction(PostgresqlSchemaTest::countNotes)))
                .isZero();
    }

    @Test
    void onlyTheReadersOfASecuredTableBypassTheCache() {
        admin(SECURED, FOLDER, "insert into folder values (1)");
        try (LogLines log = new LogLines("io.concordcache")) {
            open(Note.class, Folder.class);

            assertTenantsAreSeparate();
            Function<Session, Integer> size =
                    session -> session.find(Folder.class, 1L).notes.size();
            assertThat(List.of(as("b", size), as("a", size))).containsExactly(0, 1);
            Runnable others = () -> factory.inTransaction(session -> {
                session.find(Folder.class, 1L);
                session.createSelectionQuery("select id from folder", Long.class)
                        .setCacheable(true)
                        .list();
            });
            others.run();
            assertThat(Databases.selects(factory, others)).isZero();
            assertThat(log.all())
                    .filteredOn(line -> line.contains(OVERRIDE + "=ignore"))
                    .singleElement()
                    .asString()
                    .contains("[note]");
        }
    }

    @Test
    void aFormulaReadsAnUnmappedSecuredTable() {
        admin(SECURED, FOLDER, "insert into folder values (1)");
        open(Summary.class);

        Function<Session, Integer> count = session -> session.find(Summary.class, 1L).notes;
        assertThat(List.of(as("a", count), as("b", count))).containsExactly(1, 0);
    }

    @Test
    void aReferenceToAHiddenRowIsNotCachedAsNull() {
        admin(SECURED, "create table link as select 1::bigint id, 1::bigint note_id");
        open(Link.class, Note.class);

        as(
                "b",
                session -> session.createSelectionQuery("from link l left join fetch l.note", Link.class)
                        .list());

        assertThat(as("a", session -> session.find(Link.class, 1L)).note).isNotNull();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "alter table note owner to clerk, force row level security",
                "alter table note rename to base; create view note with (security_invoker) as table base",
                "alter table note rename to base; create view v as table base; alter view v owner to app; create view note as table v"
            })
    void thePolicyApplies(String change) {
        admin(SECURED, change);
        open(Note.class);

        assertTenantsAreSeparate();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "alter table note owner to clerk",
                "alter user clerk bypassrls",
                "create policy everything on note to clerk using (true)",
                "alter table note rename to base; create view note as table base",
                "create schema other; alter table note set schema other; create table note as table other.note;"
                        + " revoke usage on schema other from clerk"
            })
    void thePolicyDoesNotApply(String change) {
        admin(SECURED, change);
        open(Note.class);

        assertNotesAreCached();
    }

    @Test
    void theSettingRestoresHitsThatOtherNodesInvalidate() {
        admin(SECURED);
        open(Map.of(OVERRIDE, "ignore"), Note.class);
        assertNotesAreCached();

        open(
                Map.of(
                        "hibernate.boot.allow_jdbc_metadata_access",
                        "false",
                        "hibernate.dialect",
                        "org.hibernate.dialect.PostgreSQLDialect"),
                Note.class);
        assertTenantsAreSeparate();
        as("a", session -> session.find(Note.class, 1L).weight = 2f);

        open(Map.of(OVERRIDE, "ignore"), Note.class);
        assertThat(as("a", session -> session.find(Note.class, 1L)).weight).isEqualTo(2f);
    }

    @Test
    void aTenantResolverKeepsTheHits() {
        admin(SECURED);
        CurrentTenantIdentifierResolver<String> resolver = new CurrentTenantIdentifierResolver<>() {
            @Override
            public String resolveCurrentTenantIdentifier() {
                return "a";
            }

            @Override
            public boolean validateExistingCurrentSessions() {
                return false;
            }
        };
        open(Map.of("hibernate.tenant_identifier_resolver", resolver), Note.class);

        assertNotesAreCached();
    }

    @Test
    void tablesAppearAfterStartup() {
        open(Note.class, Folder.class);
        admin(SECURED, FOLDER, "insert into folder values (1)");

        assertTenantsAreSeparate();
        find(Folder.class, 1L);
        assertThat(factory.getCache().contains(Folder.class, 1L)).isTrue();
    }

    @Test
    void aStandbyIsExamined() throws IOException {
        admin(SECURED);
        try (PostgresqlReplica replica = ((PostgresqlServer) server).startReplica();
                LogLines log = new LogLines("io.concordcache")) {
            url = replica.url(url);
            open(Note.class);

            assertThat(log.all()).anyMatch(line -> line.contains("row-level security applies"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"b", "public"})
    void eachTenantHasASearchPath(String other) {
        admin(
                "create schema a; create schema b",
                "set search_path = a",
                NOTE,
                "insert into note (id) values (1)",
                "set search_path = " + other,
                NOTE);
        open(Note.class);

        assertThat(with("search_path", "a", PostgresqlSchemaTest::countNotes)).containsOnly(1);
        assertThat(with("search_path", other, PostgresqlSchemaTest::countNotes)).containsOnly(0);
    }

    /** Stands for the hook of a pool, which runs before Concord sees the connection. */
    private void openBelowPool(AtomicReference<String> hook) {
        ListedProvider provider = new ListedProvider() {
            @Override
            protected Connection connect() throws SQLException {
                Connection connection = DriverManager.getConnection(url);
                try (Statement statement = connection.createStatement()) {
                    statement.execute(hook.get());
                }
                return connection;
            }

            @Override
            public void closeConnection(Connection connection) throws SQLException {
                connection.close();
            }

            @Override
            public boolean supportsAggressiveRelease() {
                return false;
            }
        };
        open(Map.of("hibernate.connection.provider_class", provider), Note.class, Folder.class);
    }

    @ParameterizedTest
    @CsvSource({"pool, set search_path = guest", "guest, set role guest"})
    void aSwitchBelowThePoolGetsNoRowsOfAnotherSchema(String owner, String sql) {
        createRoles("alter table note disable row level security; alter user pool noinherit; grant guest to pool");
        admin(
                FOLDER,
                "insert into folder values (1)",
                withRoles("grant select on folder to pool; create schema guest authorization " + owner),
                withRoles("create table guest.note (like note); grant select on guest.note to " + owner));
        AtomicReference<String> hook = new AtomicReference<>("reset role");
        openBelowPool(hook);
        assertThat(factory.fromTransaction(PostgresqlSchemaTest::countNotes)).containsOnly(1);
        find(Folder.class, 1L);

        hook.set(withRoles(sql));

        assertThat(factory.fromTransaction(PostgresqlSchemaTest::countNotes)).containsOnly(0);
        assertThat(Databases.selects(factory, () -> find(Folder.class, 1L))).isZero();
    }

    @Test
    void aTableOfTheSameNameCostsNoHitIfItIsUnreachableOrHasOtherColumns() {
        createRoles("alter table note disable row level security");
        admin(withRoles("create schema guest authorization guest; create table guest.note (like note)"));
        admin(withRoles("create schema audit authorization pool; create table audit.note (id bigint, event text)"));
        open(Note.class);

        assertNotesAreCached();
    }

    @Test
    void aGrantMakesInstancesReadTheCatalogButKeepTheirEntries() throws SQLException {
        createRoles("create schema guest");
        try (Connection connection = DriverManager.getConnection(url)) {
            for (String grant : List.of("grant guest to pool", "grant usage on schema guest to guest")) {
                Fingerprint before = FingerprintReader.POSTGRESQL.read(connection);
                admin(withRoles(grant));
                Fingerprint after = FingerprintReader.POSTGRESQL.read(connection);

                assertThat(after.parts()).isNotEqualTo(before.parts());
                assertThat(after.outdates(before, Set.of("note"))).isFalse();
                assertThat(after.digest()).isEqualTo(before.digest());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "create rule r as on insert to note do also update note set body = 'set'",
                "create trigger t after insert on note execute function f()",
                "create trigger t after insert on part for each row execute function f()"
            })
    void aLaterStatementChangesTheRow(String definition) {
        admin(
                NOTE + " partition by range (id)",
                "create table part partition of note default",
                "create function f() returns trigger language plpgsql as $$ begin update note set body = 'set'; return null; end $$",
                definition);
        open(Note.class);

        assertThat(insert()).isFalse();
    }

    @Test
    void triggersThatCannotChangeTheStateCostNothing() {
        admin(
                NOTE,
                "alter table note add foreign key (folder) references note",
                "create function concord_record_change() returns trigger language plpgsql as $$ begin return null; end $$",
                "create trigger concord_row after insert or update on note for each row execute function concord_record_change()");
        trigger("insert", "note", "new.body = 'set'");
        trigger("update", "note", "new.folder := 1");
        admin("alter table note disable trigger on_insert");
        open(Note.class);

        assertThat(insert()).isTrue();
        assertThat(update("b")).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"email, A, false", "text collate loose, A, false", "char(3), 'a  ', true", "char(3), 'a ', true"})
    void theColumnDecidesWhichKeysAreEqual(String type, String spelling, boolean keepsOthers) {
        admin(
                "create extension citext",
                "create domain email as citext",
                "create collation loose (provider = icu, locale = 'und-u-ks-level2', deterministic = false)");
        url += "&stringtype=unspecified";

        checkSpellings(type, spelling, keepsOthers);
    }

    /**
     * Creates a note that its policy hides from the role {@code guest}, and connects as {@code pool}. Both may select it.
     *
     * @param setUp must let the pool see the note
     */
    void createRoles(String setUp) {
        roleSuffix++;
        admin(
                NOTE,
                "insert into note (id, body) values (1, 'a'); alter table note enable row level security",
                withRoles("create user pool; create role team; create role guest; grant select on note to pool, guest"),
                withRoles(setUp));
        url = url.replace("user=clerk", withRoles("user=pool"));
    }

    /** Roles belong to the server, so each test needs its own. */
    private String withRoles(String text) {
        return text.replaceAll("\\b(pool|team|guest)\\b", "$1" + roleSuffix);
    }

    private void assertGuestsSeeNoNotes() {
        assertThat(factory.fromTransaction(PostgresqlSchemaTest::countNotes)).containsOnly(1);
        assertThat(with("role", withRoles("guest"), PostgresqlSchemaTest::countNotes))
                .containsOnly(0);
    }

    @ParameterizedTest
    @EnumSource(names = {"SINGLE_NODE", "CLIENTS"})
    @WithoutReadTimeout
    void theDataSourceSetsARoleForEachTenant(Deployment.Layout layout) throws Exception {
        createRoles("create policy own on note to pool using (true); grant guest to pool");
        AtomicReference<String> role = new AtomicReference<>("none");
        @SuppressWarnings("serial")
        PGSimpleDataSource source = new PGSimpleDataSource() {
            @Override
            public Connection getConnection() throws SQLException {
                Connection connection = super.getConnection();
                try (Statement statement = connection.createStatement()) {
                    statement.execute("set role " + role.get());
                }
                return connection;
            }
        };
        source.setUrl(url);
        try (Deployment deployment = new Deployment(layout);
                LogLines log = new LogLines("io.concordcache")) {
            List<SessionFactory> nodes = deployment.open(
                    Map.of(
                            "jakarta.persistence.nonJtaDataSource",
                            source,
                            "jakarta.persistence.schema-generation.database.action",
                            "none"),
                    Note.class);
            try (SessionFactory node = nodes.get(0);
                    SessionFactory other = nodes.get(1)) {
                for (SessionFactory each : List.of(node, other)) {
                    role.set("none");
                    assertThat(each.fromTransaction(PostgresqlSchemaTest::countNotes))
                            .containsOnly(1);
                    role.set(withRoles("guest"));
                    assertThat(each.fromTransaction(PostgresqlSchemaTest::countNotes))
                            .containsOnly(0);
                }
            }
            assertThat(log.all()).anyMatch(line -> line.contains("[note]") && line.contains("SET ROLE"));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "alter table note owner to pool; grant guest to pool",
                "alter user pool superuser",
                "alter user pool bypassrls; grant guest to pool; create policy own on note using (body = current_user)",
                "alter user pool bypassrls noinherit; grant team to pool; grant guest to team",
                "create policy everything on note using (true); create policy own on note as restrictive to guest using (false);"
                        + " alter user pool noinherit; grant guest to pool",
                "alter table note owner to team; grant team, guest to pool; alter user pool set role = team",
                "alter table note rename to base; create view note with (security_invoker) as table base;"
                        + " grant select on note to pool, guest; alter user pool bypassrls; grant guest to pool"
            })
    void thePoolCanBecomeARestrictedRole(String setUp) {
        createRoles(setUp);
        open(Note.class);

        assertGuestsSeeNoNotes();
        assertThat(factory.getCache().contains(Note.class, 1L)).isFalse();

        open(Map.of(OVERRIDE, "ignore"), Note.class);
        assertNotesAreCached();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "alter table note owner to pool; create policy own on note to guest using (false)",
                "create policy everything on note using (true); grant guest to pool",
                "create policy everything on note to guest using (true); grant guest to pool",
                "alter table note owner to pool; alter role guest bypassrls; grant guest to pool",
                "alter table note owner to pool; grant team, pg_read_all_data to pool",
                "alter user pool superuser; revoke all on note from guest, clerk, app",
                "alter table note rename to base; create view note as table base; grant select on note to pool, guest; grant guest to pool"
            })
    void allRolesOfThePoolSeeAllRows(String setUp) {
        createRoles(setUp);
        open(Note.class);
        admin(withRoles("revoke pg_read_all_data from pool")); // or a later test's superuser could become a reader

        assertNotesAreCached();
    }

    @Test
    void aRoleThatIsGrantedAfterStartupIsNoticedInASession() {
        createRoles("alter table note owner to pool");
        open(Note.class);
        admin(withRoles("grant guest to pool"));

        assertThat(with("role", withRoles("guest"), PostgresqlSchemaTest::countNotes))
                .containsOnly(0);
        assertGuestsSeeNoNotes();
    }

    @ParameterizedTest
    @CsvSource({"now(), true", "touch(), false"})
    void anAuditTrailCostsNothingUnlessItCallsAFunction(String value, boolean isCached) {
        admin(
                NOTE,
                "create table audit (event text, at timestamp)",
                "create function touch() returns timestamp language sql as $$ update note set body = 'set' returning changed $$",
                "create function f() returns trigger language plpgsql as $$ begin insert into audit (event, at) values ('update', "
                        + value + "); return null; end $$",
                "create trigger t after insert on note for each row execute function f()");
        open(Note.class);

        assertThat(insert()).isEqualTo(isCached);
    }
}
