/** What the database reports about itself over JDBC: its identity, cascading foreign keys and column types. */
@NullMarked
package io.concordcache.hibernate.database;

import org.jspecify.annotations.NullMarked;
