package io.concordcache.hibernate.stress;

import jakarta.persistence.Cacheable;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import jakarta.persistence.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.NaturalId;
import org.hibernate.annotations.NaturalIdCache;

/** The entity under stress. Its content is never repeated, so it identifies the state that a reader saw. */
@Entity
@Table(name = "stress_row")
@Cacheable
@Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
@NaturalIdCache
class Row {
    private static final int NAMES = 3;

    @Id
    long id;

    /** Keeps increasing when a row is reinserted, so that the new row is not mistaken for the old one. */
    @Version
    long version;

    String content;

    /** One of a few names reserved for this row. */
    @NaturalId(mutable = true)
    String name;

    @ElementCollection
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    List<String> marks = new ArrayList<>();

    Row() {}

    Row(long id, String content, String name) {
        this.id = id;
        this.version = firstVersion();
        this.content = content;
        this.name = name;
        this.marks.add(content);
    }

    static long firstVersion() {
        return System.nanoTime() / 1_000;
    }

    static String randomName(long id, Random random) {
        return "name-" + id + "-" + random.nextInt(NAMES);
    }
}
