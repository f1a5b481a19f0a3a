package io.concordcache.hibernate.database;

import io.concordcache.hibernate.mapping.SqlNames;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state of a database that migrations, restores, failovers and DDL change, and that ordinary writes do not.
 *
 * @param primary the start of the server; null for a replica, and if the server does not tell
 * @param parts a hash for each table by its name, and for what can affect other tables by a name that begins with {@link #ANY_TABLE}
 */
public record Fingerprint(@Nullable String primary, Map<String, Long> parts) {
    /** Is followed by the name of the table or view that has the triggers, rules or cascades. Routines and migrations have none. */
    static final String ANY_TABLE = "*";

    /** Names the part for the database roles and schemas that the user can reach. It outdates nothing, and differs between users. */
    private static final String ACCESS = "";

    /**
     * Returns whether entries may have become stale since an earlier fingerprint. Nothing can have been cached from a new table.
     *
     * @param tables the normalized names of those that the cache reads
     */
    public boolean outdates(Fingerprint earlier, Set<String> tables) {
        return Stream.concat(parts.keySet().stream(), earlier.parts.keySet().stream())
                .filter(name -> !Objects.equals(parts.get(name), earlier.parts.get(name)))
                .anyMatch(name -> name.startsWith(ANY_TABLE)
                        ? name.equals(ANY_TABLE) || earlier.parts.containsKey(name.substring(1))
                        : earlier.parts.containsKey(name) && tables.contains(SqlNames.normalize(name)));
    }

    /** Returns a short text that is equal on all instances that see the same state, whatever they map. */
    public String digest() {
        Map<String, Long> common = new TreeMap<>(parts);
        common.remove(ACCESS);
        return UUID.nameUUIDFromBytes((primary + "|" + common).getBytes(StandardCharsets.UTF_8))
                .toString();
    }
}
