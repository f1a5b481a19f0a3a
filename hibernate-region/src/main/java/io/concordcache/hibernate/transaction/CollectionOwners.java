package io.concordcache.hibernate.transaction;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The collections that a session has read, from which a later write finds an element's owner. Confined to the session's thread. */
public final class CollectionOwners {
    private static final int MAX_COLLECTIONS = 256;
    private static final int MAX_ELEMENTS = 100_000;

    /** The disassembled key of the collection that had an element at some time from a timestamp on. */
    public record Owner(Object key, long since) {}

    private record ReadCollection(String role, Owner owner, List<Object> elements) {}

    /** Indexed only when the session writes, which most never do. */
    private final Deque<ReadCollection> collections = new ArrayDeque<>(0);

    private final Map<List<Object>, Owner> owners = new HashMap<>();

    CollectionOwners() {}

    /** Remembers the elements of a collection whose entities do not refer to their owner. Hibernate's snapshot may come from a detached copy. */
    public void recordCollection(String role, Owner owner, Object[] elements) {
        if (collections.size() == MAX_COLLECTIONS) {
            collections.removeFirst();
        }
        collections.add(new ReadCollection(role, owner, Arrays.asList(elements)));
    }

    public @Nullable Owner ownerOf(String role, Object element) {
        while (!collections.isEmpty()) {
            if (owners.size() > MAX_ELEMENTS) {
                owners.clear();
            }
            ReadCollection read = collections.removeFirst();
            read.elements.forEach(each -> owners.put(Arrays.asList(read.role, each), read.owner));
        }
        return owners.get(List.of(role, element));
    }
}
