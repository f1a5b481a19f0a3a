package io.concordcache.raft.marshal;

/** How the values of a cache become bytes, unless the application supplies a {@link Marshaller}. */
public enum ValueFormat {
    /** By {@link StandardMarshaller}. */
    JAVA,

    /** By {@link io.concordcache.raft.marshal.json.JsonMarshaller}. */
    JSON
}
