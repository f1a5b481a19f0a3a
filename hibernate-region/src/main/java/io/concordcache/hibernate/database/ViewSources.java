package io.concordcache.hibernate.database;

import java.util.HashSet;
import java.util.Set;

/** Collects the tables and views that a view reads, directly or through other views. */
final class ViewSources {
    final Set<Catalog.TableName> tables = new HashSet<>();

    /** Whether the catalog names all of them. */
    boolean isComplete = true;
}
