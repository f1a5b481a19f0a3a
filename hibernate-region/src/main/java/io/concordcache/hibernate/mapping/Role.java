package io.concordcache.hibernate.mapping;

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

    /** Returns the name in messages and meters, which is that of the role's default region. */
    public String label() {
        return kind == Kind.NATURAL_ID ? name + "##NaturalId" : name;
    }
}
