package io.concordcache.raft.core.value;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and resolves amendments, which are updates of a cache's definition. See docs/adr/0016-changed-definitions.md.
 *
 * <p>In the log an amendment is an empty cache whose attributes name the cache that it updates. A release that does not
 * know amendments therefore replicates it like any other cache, and all replicas stay equal.
 *
 * <p>Replicas keep evaluating {@link Expiry#BY_RULE} by the original definition, as older releases do. A writer to a
 * cache with a {@link #changesRule changed rule} sends the TTL explicitly. Hibernate regions are the exception, see
 * {@link FeatureLevel#REGION_TTL}.
 */
public final class Amendment {
    private static final String OWN = "amendment.";
    private static final String CACHE = OWN + "cache";
    private static final String CACHE_ID = OWN + "cache-id";
    private static final String NUMBER = OWN + "number";
    private static final String BY = OWN + "by";
    private static final String IDS = OWN + "ids";
    private static final String SAME_RULE = OWN + "same-rule";
    private static final String ASKED = OWN + "asked";
    private static final String ASKED_ATTRIBUTE = OWN + "asked.";
    private static final String RESULT_FLOOR = OWN + "result-floor";
    private static final String PARTITION_RULE = OWN + "rule";
    private static final String PARTITION_POLICY = OWN + "policy";

    /** The attribute that says whether the rule or a custom policy decides expiry. */
    private static final String POLICY = "expiry";

    private static final Comparator<CacheInfo> NEWEST_FIRST = Comparator.<CacheInfo>comparingLong(
                    info -> number(info.definition(), NUMBER))
            .thenComparingLong(CacheInfo::id)
            .reversed();

    private Amendment() {}

    /** Returns the name of the amended cache; null if the definition is not an amendment. */
    public static @Nullable String of(CacheDefinition definition) {
        return definition.attributes().get(CACHE);
    }

    /** Returns the id of the amended cache; 0 if the definition is not an amendment. */
    public static long cacheId(CacheDefinition amendment) {
        return number(amendment, CACHE_ID);
    }

    /** Returns a numeric attribute, or 0 if it is missing or malformed. */
    private static long number(CacheDefinition definition, String attribute) {
        try {
            return Long.parseLong(definition.attributes().getOrDefault(attribute, "0"));
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    /** Applies the amendments in the list to the caches in it, and returns those caches in their original order. */
    public static List<CacheInfo> inForce(List<CacheInfo> all) {
        Map<Long, List<CacheInfo>> amendments = new HashMap<>();
        for (CacheInfo info : all) {
            if (of(info.definition()) != null) {
                amendments
                        .computeIfAbsent(cacheId(info.definition()), id -> new ArrayList<>())
                        .add(info);
            }
        }
        return amendments.isEmpty()
                ? all
                : all.stream()
                        .filter(info -> of(info.definition()) == null)
                        .map(info -> inForce(info, amendments.getOrDefault(info.id(), List.of())))
                        .toList();
    }

    /** Returns the cache with its effective definition. */
    public static CacheInfo inForce(CacheInfo cache, List<CacheInfo> amendments) {
        String name = cache.definition().name();
        List<CacheInfo> own = amendments.stream()
                .filter(info -> name.equals(of(info.definition())))
                .sorted(NEWEST_FIRST)
                .toList();
        if (own.isEmpty()) {
            return cache;
        }
        CacheDefinition newest = own.get(0).definition();
        TreeMap<String, String> attributes = new TreeMap<>(newest.attributes());
        attributes.remove(CACHE);
        attributes.remove(CACHE_ID);
        if (newest.expiry().equals(cache.definition().expiry())) {
            attributes.put(SAME_RULE, "true");
        }
        attributes.put(IDS, own.stream().map(info -> String.valueOf(info.id())).collect(Collectors.joining(" ")));
        return new CacheInfo(
                cache.id(),
                new CacheDefinition(name, newest.expiry(), newest.maxEntries(), newest.maxBytes(), attributes)
                        .withPartitioned(cache.definition().isPartitioned()));
    }

    /** Returns a copy of an amendment for another cache id with the same name and definition. */
    public static CacheDefinition moved(CacheDefinition amendment, long toCacheId) {
        TreeMap<String, String> attributes = new TreeMap<>(amendment.attributes());
        attributes.put(CACHE_ID, String.valueOf(toCacheId));
        return new CacheDefinition(
                name(attributes.getOrDefault(CACHE, ""), number(amendment, NUMBER), toCacheId),
                amendment.expiry(),
                amendment.maxEntries(),
                amendment.maxBytes(),
                attributes);
    }

    private static String name(String cache, long number, long cacheId) {
        return cache + " (amendment " + number + " of " + cacheId + ")";
    }

    /** Returns whether an effective definition has been amended. */
    public static boolean isIn(CacheDefinition inForce) {
        return inForce.attributes().containsKey(NUMBER);
    }

    /** Returns whether an effective definition has another expiry rule than the original, which {@link Expiry#BY_RULE} refers to. */
    public static boolean changesRule(CacheDefinition inForce) {
        return isIn(inForce) && !inForce.attributes().containsKey(SAME_RULE);
    }

    /** Returns a partition's original definition, with attributes that state how the expiry of its cache has changed. */
    public static CacheDefinition forPartition(CacheDefinition first, CacheDefinition inForce) {
        TreeMap<String, String> attributes = new TreeMap<>(plain(first).attributes());
        if (!inForce.expiry().equals(first.expiry())) {
            attributes.put(PARTITION_RULE, format(inForce.expiry()));
        }
        String policy = inForce.attributes().get(POLICY);
        if (policy != null && !policy.equals(attributes.get(POLICY))) {
            attributes.put(PARTITION_POLICY, policy);
        }
        return new CacheDefinition(first.name(), first.expiry(), first.maxEntries(), first.maxBytes(), attributes);
    }

    /** Applies the attributes of {@link #forPartition}. Ignores a malformed rule, which must not stop a replica. */
    public static CacheDefinition inPartition(CacheDefinition stated) {
        TreeMap<String, String> attributes = new TreeMap<>(stated.attributes());
        String policy = attributes.get(PARTITION_POLICY);
        if (policy != null) {
            attributes.put(POLICY, policy);
        }
        String[] ttls = attributes.getOrDefault(PARTITION_RULE, "").split(" ", -1);
        try {
            ExpiryRule rule = ttls.length == 3
                    ? new ExpiryRule(expiry(ttls[0]), expiry(ttls[1]), expiry(ttls[2]))
                    : stated.expiry();
            return new CacheDefinition(stated.name(), rule, stated.maxEntries(), stated.maxBytes(), attributes);
        } catch (IllegalArgumentException e) {
            return stated;
        }
    }

    /** Returns whether a partition's definition already states the expiry of another. */
    public static boolean haveSameExpiry(CacheDefinition partition, CacheDefinition wanted) {
        return partition.equals(wanted) || partition.equals(forPartition(partition, inPartition(wanted)));
    }

    private static String format(ExpiryRule rule) {
        return rule.onCreation().millis() + " " + rule.onAccess().millis() + " "
                + rule.onUpdate().millis();
    }

    /** Returns the author of the last change; null if the cache was never amended. */
    public static @Nullable String by(CacheDefinition inForce) {
        return inForce.attributes().get(BY);
    }

    public static ResultFloor resultFloor(CacheDefinition inForce) {
        return ResultFloor.parse(inForce.attributes().getOrDefault(RESULT_FLOOR, ""));
    }

    /** Returns a copy of a definition or an amendment with this floor. */
    public static CacheDefinition withResultFloor(CacheDefinition definition, ResultFloor floor) {
        TreeMap<String, String> attributes = new TreeMap<>(definition.attributes());
        attributes.compute(RESULT_FLOOR, (_, _) -> floor.equals(ResultFloor.NONE) ? null : floor.format());
        return new CacheDefinition(
                definition.name(), definition.expiry(), definition.maxEntries(), definition.maxBytes(), attributes);
    }

    /** Returns the ids of a cache's amendments, newest first. */
    public static List<Long> ids(CacheDefinition inForce) {
        List<Long> ids = new ArrayList<>();
        for (String id : inForce.attributes().getOrDefault(IDS, "").split(" ", -1)) {
            if (!id.isEmpty()) {
                ids.add(Long.parseLong(id));
            }
        }
        return ids;
    }

    /** Returns a copy without the amendment attributes. */
    public static CacheDefinition plain(CacheDefinition inForce) {
        TreeMap<String, String> attributes = new TreeMap<>(inForce.attributes());
        attributes.keySet().removeIf(name -> name.startsWith(OWN));
        return new CacheDefinition(
                inForce.name(), inForce.expiry(), inForce.maxEntries(), inForce.maxBytes(), attributes);
    }

    /**
     * Returns the definition that a node's settings or code last requested. It differs from the effective one after a
     * manual change.
     */
    public static CacheDefinition asked(CacheDefinition inForce) {
        CacheDefinition plain = plain(inForce);
        String asked = inForce.attributes().get(ASKED);
        if (asked == null) {
            return plain;
        }
        String[] numbers = asked.split(" ", -1);
        TreeMap<String, String> attributes = new TreeMap<>(plain.attributes());
        inForce.attributes().forEach((name, value) -> {
            if (name.startsWith(ASKED_ATTRIBUTE)) {
                attributes.put(name.substring(ASKED_ATTRIBUTE.length()), value);
            }
        });
        return new CacheDefinition(
                inForce.name(),
                new ExpiryRule(expiry(numbers[2]), expiry(numbers[3]), expiry(numbers[4])),
                Long.parseLong(numbers[0]),
                Long.parseLong(numbers[1]),
                attributes);
    }

    private static Expiry expiry(String millis) {
        return new Expiry(Long.parseLong(millis));
    }

    /**
     * Returns the next amendment of a cache. Create it like a cache; that fails if a concurrent amendment came first.
     *
     * @param now the cache with its effective definition
     * @param next the new effective definition; its name and amendment attributes are ignored
     * @param asked see {@link #asked}
     * @param by describes the author of the change
     */
    public static CacheDefinition next(CacheInfo now, CacheDefinition next, CacheDefinition asked, String by) {
        long number = number(now.definition(), NUMBER) + 1;
        String name = now.definition().name();
        TreeMap<String, String> attributes = new TreeMap<>(plain(next).attributes());
        plain(asked).attributes().forEach((key, value) -> {
            if (!value.equals(next.attributes().get(key))) {
                attributes.put(ASKED_ATTRIBUTE + key, value);
            }
        });
        attributes.put(ASKED, asked.maxEntries() + " " + asked.maxBytes() + " " + format(asked.expiry()));
        attributes.put(CACHE, name);
        attributes.put(CACHE_ID, String.valueOf(now.id()));
        attributes.put(NUMBER, String.valueOf(number));
        attributes.put(BY, by);
        return withResultFloor(
                new CacheDefinition(
                        name(name, number, now.id()), next.expiry(), next.maxEntries(), next.maxBytes(), attributes),
                resultFloor(now.definition()));
    }
}
