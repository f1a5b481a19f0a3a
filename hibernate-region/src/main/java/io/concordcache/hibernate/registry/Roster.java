package io.concordcache.hibernate.registry;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * The instances and their declarations. It is one entry of the store, which is replaced by compare-and-set. Immutable.
 *
 * @param epoch grows with each declaration that the members must acknowledge
 * @param declarations for each, the epoch that it waits for, or {@link #ESTABLISHED}
 */
record Roster(long epoch, Map<UUID, Member> members, Map<UUID, Long> declarations) {
    static final Roster EMPTY = new Roster(0, Map.of(), Map.of());

    /** Marks a declaration whose entries every commit invalidates. */
    private static final long ESTABLISHED = 0;

    /** @param acknowledged the member has no open commit that ignores a declaration of this epoch or an earlier one */
    record Member(UUID declaration, long acknowledged) {}

    Roster {
        members = Map.copyOf(members);
        declarations = Map.copyOf(declarations);
    }

    boolean isEstablished(UUID declaration) {
        return declarations.getOrDefault(declaration, Long.MAX_VALUE) == ESTABLISHED;
    }

    /** Adds a declaration that waits for all members, unless it is listed. */
    Roster declare(UUID declaration) {
        return declarations.containsKey(declaration)
                ? this
                : new Roster(epoch + 1, members, with(declarations, declaration, epoch + 1));
    }

    Roster establish(UUID declaration) {
        return new Roster(epoch, members, with(declarations, declaration, ESTABLISHED));
    }

    Roster withMember(UUID id, Member member) {
        return new Roster(epoch, with(members, id, member), declarations);
    }

    /** Returns whether a declaration is listed, and all live members have acknowledged it. */
    boolean isAcknowledged(UUID declaration, Set<UUID> live) {
        Long since = declarations.get(declaration);
        return since != null
                && members.entrySet().stream()
                        .allMatch(each -> !live.contains(each.getKey()) || each.getValue().acknowledged >= since);
    }

    /** Removes the other members, and the declarations that no member has. */
    Roster retain(Set<UUID> live) {
        Map<UUID, Member> remaining = new HashMap<>(members);
        remaining.keySet().retainAll(live);
        Map<UUID, Long> used = new HashMap<>(declarations);
        used.keySet()
                .retainAll(remaining.values().stream().map(Member::declaration).collect(Collectors.toSet()));
        return new Roster(epoch, remaining, used);
    }

    private static <V> Map<UUID, V> with(Map<UUID, V> map, UUID key, V value) {
        Map<UUID, V> changed = new HashMap<>(map);
        changed.put(key, value);
        return changed;
    }
}
