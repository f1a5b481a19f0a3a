package io.concordcache.hibernate.verify;

import jakarta.persistence.Basic;
import jakarta.persistence.Cacheable;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import java.util.function.IntSupplier;

/** Is used only in its enhanced form. */
@Entity(name = "Brochure")
@Cacheable
public class Brochure implements IntSupplier {
    @Id
    long id;

    int edits;

    @Basic(fetch = FetchType.LAZY)
    String body;

    /** Edits it. */
    @Override
    public int getAsInt() {
        edits += body.length();
        return edits;
    }
}
