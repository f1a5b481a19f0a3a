package io.concordcache.hibernate.mapping;

import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;

/** Cached roles and query spaces that a write invalidates as a whole. */
public record Readers(Set<Role> roles, Set<String> spaces) {
    public static final Readers NONE = new Readers(Set.of(), Set.of());

    public boolean isEmpty() {
        return roles.isEmpty() && spaces.isEmpty();
    }

    static Readers union(Stream<Readers> parts) {
        Readers all = new Readers(new HashSet<>(), new HashSet<>());
        parts.forEach(each -> {
            all.roles.addAll(each.roles);
            all.spaces.addAll(each.spaces);
        });
        return all;
    }
}
