package io.concordcache.hibernate.mapping;

import org.jspecify.annotations.Nullable;

/**
 * A kind of cached data.
 *
 * @param name the name of the root entity, or the path of the collection
 */
public record Role(Kind kind, String name) {
    /** What the entries hold. */
    public enum Kind {
        ENTITY,
        NATURAL_ID,
        COLLECTION
    }

    /** Each load and hit looks its role up several times, and the generated methods are slow until they are fully compiled. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Role that && kind == that.kind && name.equals(that.name);
    }

    @Override
    public int hashCode() {
        return 31 * kind.hashCode() + name.hashCode();
    }

    /** Returns the name in messages and meters, which is that of the role's default region. */
    public String label() {
        return kind == Kind.NATURAL_ID ? name + "##NaturalId" : name;
    }
}
