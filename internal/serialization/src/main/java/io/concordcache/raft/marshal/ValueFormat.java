package io.concordcache.raft.marshal;

/** The format of a cache's values, unless the application supplies a {@link Marshaller}. */
public enum ValueFormat {
    /** Uses {@link StandardMarshaller}. */
    JAVA,

    /** Uses {@link io.concordcache.raft.marshal.json.JsonMarshaller}. */
    JSON
}
