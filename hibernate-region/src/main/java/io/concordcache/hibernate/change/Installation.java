package io.concordcache.hibernate.change;

import io.concordcache.hibernate.mapping.WatchedTable;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the database has of the triggers and their shared objects.
 *
 * @param sharedDdl installs the shared tables and functions
 * @param tables in the order of the watched tables
 * @param routines the lower-case names of the functions and procedures that may write
 */
record Installation(boolean hasSharedObjects, String sharedDdl, List<TableState> tables, Set<String> routines) {
    /**
     * The triggers of one table.
     *
     * @param fault why changes may go unrecorded, or null
     * @param ddl installs the triggers; empty if the relation cannot have any
     * @param version changes whenever rows may have changed without firing a trigger
     * @param aliases the names under which other triggers record its rows. They share a row counter, so only one reports that it is full
     */
    record TableState(
            WatchedTable table, @Nullable String fault, Supplier<String> ddl, String version, Set<String> aliases) {}

    List<TableState> unwatched() {
        return tables.stream()
                .filter(each -> !hasSharedObjects || each.fault != null)
                .toList();
    }

    List<String> versions() {
        return tables.stream().map(TableState::version).toList();
    }

    /** Returns null if all changes are recorded. */
    @Nullable
    String fault() {
        if (!hasSharedObjects) {
            return "the change table or its functions are missing or outdated";
        }
        return unwatched().isEmpty()
                ? null
                : unwatched().stream()
                        .map(each -> "table " + each.table.identifier().render() + " " + each.fault)
                        .collect(Collectors.joining("; "));
    }

    /** Returns the scripts that correct the faults, one for each table. */
    List<String> repairs() {
        return Stream.concat(
                        Stream.of(hasSharedObjects ? "" : sharedDdl),
                        unwatched().stream().map(each -> each.ddl.get()))
                .filter(ddl -> !ddl.isEmpty())
                .toList();
    }
}
