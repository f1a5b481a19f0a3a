package io.concordcache.hibernate.check;

/** What an instance tells the others that use its database. The order is part of the format of a {@link Presence}. */
enum Signal {
    /** It is starting. */
    JOIN,
    /** It has changed the schema. */
    SCHEMA,
    /** One of its connections has switched to a tenant. */
    SWITCH,
    /** A statement inspector has rewritten its statements on further tables. */
    REWRITE
}
