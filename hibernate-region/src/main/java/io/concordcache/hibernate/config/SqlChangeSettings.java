package io.concordcache.hibernate.config;

import java.time.Duration;
import java.util.List;

/**
 * The settings for changes by plain SQL.
 *
 * @param entities the names of the watched entities, or only {@code all}
 * @param tables further watched tables, named as in SQL
 * @param maxStaleness how long after such a commit a hit may still return the old state. If too short, slow polls send reads to the database.
 *     100 ms to 1 m, default 1 s
 */
public record SqlChangeSettings(List<String> entities, List<String> tables, Duration maxStaleness) {
    public boolean isEnabled() {
        return !entities.isEmpty() || !tables.isEmpty();
    }

    public boolean watchesAllEntities() {
        return entities.equals(List.of("all"));
    }
}
