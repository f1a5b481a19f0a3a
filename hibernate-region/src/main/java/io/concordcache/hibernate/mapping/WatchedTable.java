package io.concordcache.hibernate.mapping;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.hibernate.boot.model.naming.Identifier;
import org.hibernate.boot.model.relational.QualifiedTableName;
import org.jspecify.annotations.Nullable;

/**
 * A table whose changes by plain SQL must reach the cache.
 *
 * @param name the {@linkplain SqlNames normalized} name
 * @param spaces the query spaces that a change invalidates
 * @param identityColumns the normalized names of the primary key, discriminator and tenant columns. A change of one replaces the row
 * @param keys has no entry for a role whose keys cannot be derived from a row
 * @param hasDeclaredSources whether it may be a view, because its entity names the underlying tables
 */
public record WatchedTable(
        String name,
        QualifiedTableName identifier,
        Set<String> spaces,
        Set<String> identityColumns,
        List<Key> keys,
        boolean hasDeclaredSources) {
    /**
     * The columns from which a role's cache key is built.
     *
     * @param tenant null if keys have no tenant
     */
    public record Key(
            Role role,
            List<KeyColumn> columns,
            boolean isComposite,
            @Nullable KeyColumn tenant) {}

    public Stream<Identifier> keyColumns() {
        return keys.stream()
                .flatMap(key -> Stream.concat(key.columns.stream(), Stream.ofNullable(key.tenant)))
                .map(KeyColumn::name);
    }
}
