package io.concordcache.hibernate.change;

import io.concordcache.hibernate.codec.KeyCodec;
import io.concordcache.hibernate.compat.statement.MutationType;
import io.concordcache.hibernate.database.DatabaseSchema;
import io.concordcache.hibernate.mapping.CacheMapping;
import io.concordcache.hibernate.mapping.ColumnType;
import io.concordcache.hibernate.mapping.Dependency;
import io.concordcache.hibernate.mapping.DependencyGraph;
import io.concordcache.hibernate.mapping.KeyColumn;
import io.concordcache.hibernate.mapping.Role;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.mapping.TableChange;
import io.concordcache.hibernate.mapping.WatchedTable;
import io.concordcache.hibernate.region.RegionContext;
import io.concordcache.hibernate.store.Outbox;
import io.concordcache.hibernate.store.RegionHandle;
import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.hibernate.write.RowReaders;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.StoreMetrics;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the keys, roles and query spaces that changed rows invalidate. Thread-safe. */
final class ChangeTranslator {
    /** The id that the metrics give a single node. */
    private static final String SINGLE_NODE = "member";

    private final RegionContext context;
    private final Map<String, List<WatchedTable>> tables;
    private final @Nullable RegionHandle timestamps;
    private final List<RegionHandle> regions;
    private final boolean hasPrivateCursor;
    private final String rulesDigest;

    ChangeTranslator(RegionContext context, List<WatchedTable> watched) {
        this.context = context;
        tables = watched.stream().collect(Collectors.groupingBy(WatchedTable::name));
        timestamps = context.sessionFactory().getCache().getTimestampsCache().getRegion() instanceof RegionHandle region
                ? region
                : null;
        List<Role> roles = watched.stream()
                .flatMap(this::roles)
                .distinct()
                .sorted(Comparator.comparing(Role::toString))
                .toList();
        regions = Stream.concat(roles.stream().map(this::regionOf), Stream.ofNullable(timestamps))
                .distinct()
                .toList();
        hasPrivateCursor = isSingleNode(context.store().store());
        rulesDigest = digest(List.of(
                // The ids of caches are their creation times, which single nodes that start together may share.
                hasPrivateCursor ? UUID.randomUUID() : "",
                context.mapping().querySignature(),
                context.settings().sqlChanges().maxStaleness(),
                CacheMapping.hasTenants(context.sessionFactory()),
                roles.stream().map(role -> role + regionOf(role).cacheName()).toList(),
                watched.stream()
                        .map(table -> table.identifier().render()
                                + table.spaces()
                                + roles(table).map(Role::toString).sorted().toList())
                        .toList()));
    }

    private static String digest(List<?> parts) {
        return UUID.nameUUIDFromBytes(parts.toString().getBytes(StandardCharsets.UTF_8))
                .toString();
    }

    private static boolean isSingleNode(CacheStore store) {
        StoreMetrics.MemberMetrics member = store.metrics().member();
        return member != null && member.id().equals(SINGLE_NODE);
    }

    /** Returns whether no other session factory, now or later, has this one's {@link #cursorId}. That is so on a single node. */
    boolean hasPrivateCursor() {
        return hasPrivateCursor;
    }

    /** Returns an id that is equal on the nodes that invalidate the same keys in the same cluster. */
    String cursorId() {
        return digest(
                List.of(rulesDigest, regions.stream().map(RegionHandle::cacheId).toList()));
    }

    /** Returns the cached roles and the query spaces that are read from these tables. */
    Set<Object> readersOf(Stream<WatchedTable> some) {
        return some.flatMap(table -> Stream.<Object>concat(roles(table), table.spaces().stream()))
                .collect(Collectors.toSet());
    }

    Set<Object> readersOf(Collection<String> names) {
        return readersOf(names.stream().flatMap(name -> tables.getOrDefault(name, List.of()).stream()));
    }

    /** Returns the query spaces, the whole roles and the single keys that the changes invalidate. */
    Set<Object> changedBy(List<RowChange> changes) {
        Set<Outbox.Item> items = translate(changes);
        return Stream.<Object>concat(
                        readersOf(changes.stream()
                                        .map(RowChange::table)
                                        .distinct()
                                        .toList())
                                .stream()
                                .filter(reader -> !(reader instanceof Role role)
                                        || items.contains(new Outbox.Item(context.handleOf(role), null))),
                        items.stream().filter(item -> !item.isSpace()).flatMap(item -> Stream.ofNullable(item.key())))
                .collect(Collectors.toSet());
    }

    private Stream<Role> roles(WatchedTable table) {
        return context.mapping().graph().dependenciesOn(table.name()).stream().map(Dependency::role);
    }

    private RegionHandle regionOf(Role role) {
        return context.handleOf(role).region();
    }

    /** Ignores the tables that only other applications watch. */
    Set<Outbox.Item> translate(List<RowChange> changes) {
        Set<Outbox.Item> items = new HashSet<>();
        DependencyGraph graph = context.database().graph();
        for (RowChange change : changes) {
            for (WatchedTable table : tables.getOrDefault(change.table(), List.of())) {
                if (timestamps != null) {
                    Set<String> spaces = new HashSet<>(table.spaces());
                    spaces.addAll(graph.querySpacesOf(table.name())); // those of its views
                    for (String space : spaces) {
                        items.add(new Outbox.Item(RoleHandle.ofRegion(timestamps), KeyCodec.ofQuerySpace(space)));
                    }
                }
                for (Dependency dependency : graph.dependenciesOn(table.name())) {
                    if (affects(change, table, dependency)) {
                        addKeys(change, table, dependency, items);
                    }
                }
            }
        }
        return items;
    }

    private boolean affects(RowChange change, WatchedTable table, Dependency dependency) {
        MutationType type = change.type();
        return type == null
                || RowReaders.affects(
                        context, new TableChange(table.name(), type, change.columns()), table, dependency);
    }

    private void addKeys(RowChange change, WatchedTable table, Dependency dependency, Set<Outbox.Item> items) {
        RoleHandle role = context.handleOf(dependency.role());
        Outbox.Item wholeRole = new Outbox.Item(role, null);
        List<WatchedTable.Key> keys = RowReaders.keysOf(context, table, dependency);
        if (keys.isEmpty() || change.type() == null) {
            items.add(wholeRole);
        } else if (!items.contains(wholeRole)) {
            try {
                keys.forEach(key -> change.images()
                        .forEach(image ->
                                encode(table, key, image).ifPresent(bytes -> items.add(new Outbox.Item(role, bytes)))));
            } catch (IllegalArgumentException notConvertible) {
                items.add(wholeRole);
            }
        }
    }

    /** Returns nothing for a null key, as of an element without an owner. */
    private Optional<Bytes> encode(WatchedTable table, WatchedTable.Key key, Map<String, Optional<String>> image) {
        Object[] values = key.columns().stream()
                .flatMap(column -> value(table, column, image).stream())
                .toArray();
        if (values.length < key.columns().size()) {
            return Optional.empty();
        }
        Object parts = key.isComposite() ? values : values[0];
        KeyColumn tenantColumn = key.tenant();
        String tenant = tenantColumn == null
                ? null
                : value(table, tenantColumn, image)
                        .orElseThrow(IllegalArgumentException::new)
                        .toString();
        return Optional.of(context.keys().ofParts(parts, key.role(), tenant));
    }

    private Optional<Object> value(WatchedTable table, KeyColumn column, Map<String, Optional<String>> image) {
        String name = PostgresqlDdl.storedName(column.name());
        if (!image.containsKey(name)) {
            throw new IllegalArgumentException(name + " was not recorded");
        }
        DatabaseSchema schema = context.database().schema();
        ColumnType type = schema == null
                ? ColumnType.UNKNOWN
                : schema.columns().getOrDefault(table.name() + "." + SqlNames.normalize(name), ColumnType.UNKNOWN);
        return image.get(name).map(text -> column.parse(text, type));
    }
}
