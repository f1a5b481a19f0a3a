package io.concordcache.hibernate.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.hibernate.annotations.CacheConcurrencyStrategy.READ_WRITE;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.Databases;
import jakarta.persistence.Column;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.EmbeddedId;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Inheritance;
import jakarta.persistence.InheritanceType;
import jakarta.persistence.SecondaryTable;
import java.io.Serializable;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.NaturalId;
import org.hibernate.annotations.NaturalIdCache;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which entries of varied mappings a JDBC write invalidates. All others remain hits. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class KeyedWritesTest {
    @Entity(name = "Pet")
    @Inheritance(strategy = InheritanceType.JOINED)
    @SecondaryTable(name = "Chip")
    @Cache(usage = READ_WRITE)
    @NaturalIdCache
    static class Pet {
        @Id
        int id;

        @NaturalId(mutable = true)
        String name;

        int age;

        @Column(table = "Chip")
        String code;

        @ElementCollection
        @Cache(usage = READ_WRITE)
        Set<String> tags = new HashSet<>();
    }

    @Entity(name = "Dog")
    static class Dog extends Pet {
        int bones;
    }

    @Embeddable
    record Place(long y, long x) implements Serializable {}

    @Entity(name = "Cage")
    @Cache(usage = READ_WRITE)
    static class Cage {
        @EmbeddedId
        Place place;

        int width;
    }

    @Entity(name = "Word")
    @Cache(usage = READ_WRITE)
    static class Word {
        @Id
        String id;

        int uses;
    }

    @Entity(name = "Tag")
    @Cache(usage = READ_WRITE)
    static class Label {
        @Id
        String id;

        int uses;
    }

    private final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
    private final Map<String, Function<Session, Object>> reads = new TreeMap<>();
    private SessionFactory factory;

    @BeforeAll
    @SuppressWarnings("deprecation") // Hibernate 6.6 has no other way to load by natural id
    void open() {
        DatabaseServer.execute(
                url,
                "create table Pet (id int primary key, name varchar(9), age int)",
                "create table Dog (id int primary key, bones int)",
                "create table Chip (id int primary key, code varchar(9))",
                "create table Pet_tags (Pet_id int, tags varchar(9))",
                "create table Cage (x bigint, y bigint, width int)",
                "create table Word (id varchar(9) primary key, uses int)",
                "create table Tag (id varchar_ignorecase(9) primary key, uses int)");
        factory = new Databases()
                .open(
                        Map.of(
                                "hibernate.connection.url", url,
                                "hibernate.cache.region.factory_class", "concord",
                                "hibernate.hbm2ddl.auto", "none"),
                        Pet.class,
                        Dog.class,
                        Cage.class,
                        Word.class,
                        Label.class);
        for (int id : List.of(1, 2)) {
            String word = id == 1 ? "a" : "b";
            reads.put("pet" + id, session -> {
                Pet pet = session.find(Pet.class, id);
                return pet.name + pet.age + pet.code + (pet instanceof Dog dog ? dog.bones : "");
            });
            reads.put("tags" + id, session -> new TreeSet<>(session.find(Pet.class, id).tags));
            reads.put("cage" + id, session -> session.find(Cage.class, new Place(id, 3 - id)).width);
            reads.put("word" + id, session -> session.find(Word.class, word).uses);
            reads.put("label" + id, session -> session.find(Label.class, word).uses);
        }
        reads.put("name", session -> session.bySimpleNaturalId(Pet.class).getReference("tom") != null);
    }

    @AfterAll
    void close() {
        factory.close();
    }

    @BeforeEach
    void fill() {
        DatabaseServer.execute(
                url,
                "delete from Pet; delete from Dog; delete from Chip; delete from Pet_tags; delete from Cage; delete from Word; delete from Tag",
                "insert into Pet values (1, 'rex', 1), (2, 'tom', 2); insert into Dog values (1, 1); insert into Chip values (1, 'c')",
                "insert into Pet_tags values (1, 't'), (2, 'u'); insert into Cage values (2, 1, 1), (1, 2, 1)",
                "insert into Word values ('a', 1), ('b', 1); insert into Tag values ('a', 1), ('b', 1)");
        factory.getCache().evictAllRegions();
        await().pollInSameThread().pollDelay(Duration.ZERO).until(() -> misses().isEmpty());
    }

    private List<String> misses() {
        return reads.keySet().stream()
                .filter(name -> Databases.selects(factory, () -> factory.fromSession(reads.get(name))) > 0)
                .toList();
    }

    private List<Object> answers() {
        return reads.values().stream().map(factory::<Object>fromSession).toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            update Pet set age = 5 where id = '1'                  | pet1
            update Pet set age = 5 where id = 1.0                  | pet1 pet2
            update Pet set name = 'x' where id = 2                 | name pet2
            update Dog set bones = 5 where id = 1                  | pet1
            insert into Dog (id, bones) values (2, 5)              | pet2
            insert into Pet (name, id, age) values ('x', 1 + 2, 1) | ~~
            insert into Chip (id, code) values (2, 'd')            | pet2
            update Chip set id = 2 where id = 1                    | name pet1 pet2
            insert into Pet_tags (Pet_id, tags) values (1, 'v')    | tags1
            delete from Pet_tags where Pet_id = 2                  | tags2
            update Pet_tags set Pet_id = 3 - Pet_id where Pet_id = 2 | tags1 tags2
            update Cage set width = 5 where x = 2 and y = 1        | cage1
            update Cage set width = 5 where x = 2                  | cage1 cage2
            update Word set uses = 5 where id = 'a'                | word1
            update Tag set uses = 5 where id = 'A'                 | label1 label2
            """)
    void aWriteInvalidatesTheseEntries(String sql, String invalidated) {
        factory.inTransaction(session -> session.doWork(connection -> {
            try (Statement statement = connection.createStatement()) {
                statement.execute(sql);
            }
        }));

        assertThat(String.join(" ", misses())).isEqualTo(invalidated);
        List<Object> cached = answers();
        factory.getCache().evictAllRegions();
        assertThat(cached).isEqualTo(answers());
    }
}
