package io.concordcache.raft.core;

import io.concordcache.raft.core.value.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;

/** Prefix searches in sorted maps. */
final class Prefixes {
    private Prefixes() {}

    /** Returns a view of the entries whose key starts with the prefix. */
    static <V> SortedMap<Bytes, V> under(SortedMap<Bytes, V> map, Bytes prefix) {
        for (int last = prefix.length() - 1; last >= 0; last--) {
            if (prefix.unwrap()[last] != (byte) 0xff) {
                byte[] end = Arrays.copyOf(prefix.unwrap(), last + 1);
                end[last]++;
                return map.subMap(prefix, Bytes.wrap(end));
            }
        }
        return map.tailMap(prefix);
    }

    /** Returns the values of the prefixes of a key, including the key itself, without scanning the map. */
    static <V> List<V> covering(NavigableMap<Bytes, V> map, Bytes key) {
        if (map.isEmpty()) {
            return List.of();
        }
        List<V> found = new ArrayList<>();
        Map.Entry<Bytes, V> candidate = map.floorEntry(key);
        while (candidate != null) {
            if (key.startsWith(candidate.getKey())) {
                found.add(candidate.getValue());
                candidate = map.lowerEntry(candidate.getKey());
            } else { // a prefix that sorts before the candidate is also a prefix of the candidate
                int common = Arrays.mismatch(key.unwrap(), candidate.getKey().unwrap());
                candidate = map.floorEntry(Bytes.wrap(Arrays.copyOf(key.unwrap(), common)));
            }
        }
        return found;
    }
}
