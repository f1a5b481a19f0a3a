package io.concordcache.hibernate.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.database.SchemaEntities.Folder;
import io.concordcache.hibernate.database.SchemaEntities.Note;
import io.concordcache.hibernate.stress.Database;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MariaDbSchemaTest extends SchemaContract {
    @Entity(name = "folder")
    static class Shelf {
        @Id
        long id;
    }

    @Entity(name = "filed")
    @Table(name = "note")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    static class Filed {
        @Id
        long id;

        long folder;
    }

    @Override
    Database database() {
        return Database.MARIADB;
    }

    @Override
    void grantDataAccess() {
        admin("grant select, insert, update, delete on * to clerk");
    }

    @Override
    void trigger(String event, String table, String assignment) {
        admin("create trigger on_%s before %s on %s for each row set %s".formatted(event, event, table, assignment));
    }

    @Override
    String furtherColumns() {
        return "l float, m binary(16), n varbinary(9), o longblob, p bit, q datetime, r mediumint, s tinyint";
    }

    @Override
    long statements() {
        return Long.parseLong(DatabaseServer.select(
                server.adminUrl(ownerUrl),
                "select count(*) from mysql.general_log where command_type in ('Query', 'Execute')"));
    }

    @BeforeAll
    void logStatements() {
        admin("set global log_output = 'TABLE', global general_log = 1");
    }

    String collationWithoutPadding() {
        return "utf8mb4_nopad_bin";
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            enum('a', 'b') | B
            set('a', 'b')  | b,a
            char(2)        | "b "
            varchar(2)     | "b   "
            json           | [1,2]
            """)
    void textThatTheColumnChangesIsLoaded(String type, String value) {
        admin(NOTE.replace("varchar(9)", type), "insert into note (id) values (1)");
        open(Note.class);

        update(value);
    }

    @Test
    void aFloatKeepsSixDigits() {
        admin(NOTE);
        open(Note.class);
        insert();

        assertThat(commit(session -> session.find(Note.class, 1L).weight = 1.2345678f))
                .isFalse();
        assertThat(commit(session -> session.find(Note.class, 1L).weight = 1.23456f))
                .isTrue();
    }

    @Test
    void aTimestampIsSetOnUpdate() {
        admin(NOTE.replace("null", "null on update current_timestamp(6)"), "insert into note (id) values (1)");
        open(Note.class);

        assertThat(update("b")).isFalse();
    }

    @Test
    void aTriggerAfterTheWriteCostsNothingIfItsSourceIsShown() {
        admin(
                NOTE,
                FOLDER,
                "create trigger audit after insert on note for each row insert into folder values (new.id)",
                "grant trigger on * to clerk");
        open(Note.class);

        assertThat(insert()).isTrue();
    }

    @Test
    void aTriggerWhoseSourceIsHiddenMayWriteAnythingUnlessItIsIgnored() {
        admin(NOTE, FOLDER, "create trigger audit after insert on note for each row delete from folder");
        admin("revoke trigger on * from clerk");
        open(Note.class);
        assertThat(insert()).isFalse();

        admin("delete from note");
        open(Map.of("hibernate.cache.concord.hidden-triggers", "ignore"), Note.class);

        assertThat(insert()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"utf8mb4_bin, 'a ', true", "latin1_general_cs, 'a ', true", "utf8mb4_general_ci, A, false"})
    void theCollationDecidesWhichKeysAreEqual(String collation, String spelling, boolean keepsOthers) {
        checkSpellings("varchar(9) collate " + collation, spelling, keepsOthers);
    }

    /** An ignored character, an expansion or a contraction would show in some text of up to two characters. */
    @Test
    void theUsualCollationsTellAsciiApart() {
        admin(
                "create table letter as with recursive n (i) as (select 32 union all select i + 1 from n where i < 126)"
                        + " select char(i using ascii) c from n",
                "create table pair (word varchar(2), token varbinary(2)) as select concat(a.c, b.c) word,"
                        + " lower(rtrim(concat(a.c, b.c))) token from letter a, letter b");
        String admin = server.adminUrl(ownerUrl);
        String source = database() == Database.MYSQL
                ? "collation_name name from information_schema.collations"
                : "full_collation_name name from information_schema.collation_character_set_applicability";
        List<String> usual = Stream.of(DatabaseServer.select(
                                admin,
                                "select group_concat(name) from (select " + source
                                        + ") c where name rlike '^[^_]+_(general|unicode|0900|swedish|uca1400_(no|a[is]_))'")
                        .split(","))
                .filter(MysqlTypes::tellsAsciiApart)
                .toList();
        Predicate<String> equatesTokens = collation -> !DatabaseServer.select(
                        admin,
                        "select count(*) from (select 1 from pair group by convert(word using %s) collate %s having min(token) <> max(token)) c"
                                .formatted(collation.substring(0, collation.indexOf('_')), collation))
                .equals("0");

        assertThat(usual).contains("utf8mb4_general_ci", "latin1_swedish_ci").noneMatch(equatesTokens);
        assertThat(equatesTokens).accepts("utf8mb4_roman_ci");
    }

    @Test
    void exactKeysAreInvalidatedAlone() {
        checkSpellings("varchar(9) collate " + collationWithoutPadding(), "a", true);
    }

    @Test
    void grantsOnSingleTablesSuffice() {
        admin(
                FOLDER,
                NOTE,
                "insert into folder values (1)",
                "alter table note add foreign key (id) references folder (id) on delete cascade",
                "revoke all on * from clerk",
                "grant select, insert, update on note to clerk",
                "grant select, delete on folder to clerk");
        trigger("insert", "note", "new.body = 'set'");
        open(Note.class, Folder.class);
        insert();

        factory.inTransaction(session -> session.remove(session.find(Folder.class, 1L)));

        assertThat(find(Note.class, 1L)).isNull();
    }

    @Test
    void aCascadeLeadsThroughATableWithoutPrivileges() {
        admin(
                FOLDER,
                NOTE,
                "create table middle (id bigint primary key, foreign key (id) references folder (id) on delete cascade on update cascade)",
                "alter table note add foreign key (folder) references middle (id) on delete cascade on update cascade",
                "insert into folder values (1), (2), (3)",
                "insert into middle values (1), (2), (3)",
                "insert into note (id, folder) values (1, 1), (2, 2), (3, 3)",
                "revoke all on * from clerk",
                "grant select, update, trigger on note to clerk",
                "grant select, insert, update, delete, trigger on folder to clerk");
        open(Note.class, Shelf.class, Filed.class);
        assertThat(find(Note.class, 1L)).isNotNull();

        factory.inTransaction(session -> session.remove(session.find(Shelf.class, 1L)));
        assertThat(find(Note.class, 1L)).isNull();

        assertThat(find(Filed.class, 2L).folder).isEqualTo(2);
        jdbc("update folder set id = 4 where id = 2");
        assertThat(find(Filed.class, 2L).folder).isEqualTo(4);

        jdbc("insert into folder values (5)");
        jdbc("update note set body = 'b' where id = 3");
        assertThat(factory.getCache().contains(Filed.class, 2L)).isTrue();

        jdbc("delete from folder where id = 4");
        assertThat(find(Filed.class, 2L)).isNull();
    }

    @Test
    void aHiddenViewMayCallAnyFunction() {
        admin(
                NOTE,
                "insert into note (id) values (1)",
                "create procedure tidy() delete from note",
                "create view door as select 1 x",
                "grant execute on * to clerk");
        open(Note.class);
        assertThat(find(Note.class, 1L).body).isNull();
        jdbc("select x from door");
        assertThat(factory.getCache().contains(Note.class, 1L)).isTrue();

        admin(
                "create function knock() returns int deterministic begin update note set body = 'knock'; return 1; end",
                "alter view door as select knock() x");
        open(Note.class);
        assertThat(find(Note.class, 1L).body).isNull();

        jdbc("select x from door");

        assertThat(find(Note.class, 1L).body).isEqualTo("knock");
    }

    @Test
    void aFunctionOfAnUnmappedDatabaseWrites() {
        String home = DatabaseServer.select(url, "select database()");
        String tools = home + "_tools";
        admin(
                NOTE,
                "insert into note (id) values (1)",
                "create database " + tools,
                "create function " + tools + ".stamp() returns int deterministic begin update " + home
                        + ".note set body = 'stamped'; return 1; end",
                "create function " + tools + ".answer() returns int no sql return 42",
                "grant execute on " + tools + ".* to clerk");
        open(Note.class);
        assertThat(find(Note.class, 1L).body).isNull();
        jdbc("select " + tools + ".answer()");
        assertThat(factory.getCache().contains(Note.class, 1L)).isTrue();

        jdbc("select " + tools + ".stamp()");

        assertThat(find(Note.class, 1L).body).isEqualTo("stamped");
        admin("drop database " + tools);
    }

    private void jdbc(String sql) {
        factory.inTransaction(session -> InputsContract.execute(session, sql));
    }
}
