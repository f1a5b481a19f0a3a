package io.concordcache.raft.marshal.format;

/** The format of a cache's values, unless the application supplies a {@link io.concordcache.raft.marshal.Marshaller}. */
public enum ValueFormat {
    /** Uses {@link io.concordcache.raft.marshal.StandardMarshaller}. */
    JAVA,

    /** Uses {@link io.concordcache.raft.marshal.json.JsonMarshaller}. */
    JSON
}
