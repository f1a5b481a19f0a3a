package io.concordcache.hibernate.compat.connection;

/** Who has asked for a session's JDBC connection. */
public enum ConnectionUser {
    /** To run a statement, or to create a value for one. */
    HIBERNATE,
    /** Spring, to set a transaction's isolation level or read-only flag. */
    SPRING_BEGIN,
    /** Spring, to reset them, or Hibernate before it looks into the query cache. */
    NO_STATEMENT,
    /** {@code JdbcTemplate} or a nested transaction, which may keep the connection. */
    SPRING_JDBC,
    /** Any other code, usually by {@code doWork}. It may keep the connection. */
    APPLICATION
}
