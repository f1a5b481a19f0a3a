package io.concordcache.hibernate.database;

import static org.hibernate.annotations.CacheConcurrencyStrategy.READ_WRITE;

import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.Table;
import java.time.LocalDateTime;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CreationTimestamp;
import org.hibernate.annotations.Formula;
import org.hibernate.annotations.NaturalId;
import org.hibernate.annotations.NaturalIdCache;

/** Entities whose mappings tell nothing about the schema that each test gives them. */
final class SchemaEntities {
    private SchemaEntities() {}

    @Entity(name = "note")
    @Cache(usage = READ_WRITE)
    static class Note {
        @Id
        long id = 1;

        String body = "a";
        Float weight;

        @CreationTimestamp
        @Column(updatable = false)
        LocalDateTime changed;

        List<Object> state() {
            return Arrays.asList(body, weight, changed);
        }
    }

    @Entity(name = "folder")
    @Cache(usage = READ_WRITE)
    static class Folder {
        @Id
        long id = 1;

        @OneToMany
        @JoinColumn(name = "folder")
        @Cache(usage = READ_WRITE)
        Set<Note> notes = new HashSet<>();
    }

    @Entity(name = "summary")
    @Table(name = "folder")
    @Cache(usage = READ_WRITE)
    static class Summary {
        @Id
        long id;

        @Formula("(select count(*) from note n)")
        int notes;
    }

    @Entity(name = "link")
    @Cache(usage = READ_WRITE)
    static class Link {
        @Id
        long id;

        @ManyToOne(fetch = FetchType.LAZY)
        Note note;
    }

    @Entity(name = "word")
    @Cache(usage = READ_WRITE)
    static class Word {
        @Id
        String id;

        int uses;
    }

    @Entity(name = "page")
    @Cache(usage = READ_WRITE)
    @NaturalIdCache
    static class Page {
        @Id
        long id = 1;

        @NaturalId(mutable = true)
        String slug = "written";

        String title = "a";
    }
}
