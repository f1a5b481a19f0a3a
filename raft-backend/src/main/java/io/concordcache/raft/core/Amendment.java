package io.concordcache.raft.core;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A later definition of a cache, see docs/adr/0016-changed-definitions.md.
 *
 * <p>In the log it is a cache of its own, which never has entries, and whose attributes say which cache it is about. So a
 * release that knows nothing of amendments carries it along as any other cache, and all replicas stay equal.
 *
 * <p>Replicas go on to evaluate {@link Expiry#BY_RULE} by the first definition of a cache, as older ones do. A writer to a cache
 * that {@link #isIn is amended} sends the TTL itself: {@link #life}. Hibernate's regions are the exception, see
 * {@link FeatureLevel#REGION_TTL}.
 */
public final class Amendment {
    private static final String OWN = "amendment.";
    private static final String CACHE = OWN + "cache";
    private static final String CACHE_ID = OWN + "cache-id";
    private static final String NUMBER = OWN + "number";
    private static final String BY = OWN + "by";
    private static final String IDS = OWN + "ids";
    private static final String ASKED = OWN + "asked";
    private static final String ASKED_ATTRIBUTE = OWN + "asked.";

    private static final Comparator<CacheInfo> NEWEST_FIRST = Comparator.<CacheInfo>comparingLong(
                    info -> number(info.definition(), NUMBER))
            .thenComparingLong(CacheInfo::id)
            .reversed();

    private Amendment() {}

    /** The name of the cache that this is an amendment of; null if it is none, but a cache. */
    public static @Nullable String of(CacheDefinition definition) {
        return definition.attributes().get(CACHE);
    }

    /** The id of the cache that this is an amendment of; 0 if it is none. */
    public static long cacheId(CacheDefinition amendment) {
        return number(amendment, CACHE_ID);
    }

    /** 0 for none. */
    private static long number(CacheDefinition definition, String attribute) {
        try {
            return Long.parseLong(definition.attributes().getOrDefault(attribute, "0"));
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    /** The caches as they are defined now, in their order, of those and the amendments that are in the log. */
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

    /** A cache as it is defined now. */
    static CacheInfo inForce(CacheInfo cache, List<CacheInfo> amendments) {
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
        attributes.put(IDS, own.stream().map(info -> String.valueOf(info.id())).collect(Collectors.joining(" ")));
        return new CacheInfo(
                cache.id(),
                new CacheDefinition(name, newest.expiry(), newest.maxEntries(), newest.maxBytes(), attributes));
    }

    /** An amendment of one cache as that of another, which has taken over its definition and its name. */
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

    /** Whether this is not the first definition of its cache any more. */
    public static boolean isIn(CacheDefinition inForce) {
        return inForce.attributes().containsKey(NUMBER);
    }

    /** Who changed the cache last; null if nobody has. */
    public static @Nullable String by(CacheDefinition inForce) {
        return inForce.attributes().get(BY);
    }

    /** The amendments that are in the log for a cache, newest first. */
    public static List<Long> ids(CacheDefinition inForce) {
        List<Long> ids = new ArrayList<>();
        for (String id : inForce.attributes().getOrDefault(IDS, "").split(" ", -1)) {
            if (!id.isEmpty()) {
                ids.add(Long.parseLong(id));
            }
        }
        return ids;
    }

    /** The same without anything that tells of amendments. */
    public static CacheDefinition plain(CacheDefinition inForce) {
        TreeMap<String, String> attributes = new TreeMap<>(inForce.attributes());
        attributes.keySet().removeIf(name -> name.startsWith(OWN));
        return new CacheDefinition(
                inForce.name(), inForce.expiry(), inForce.maxEntries(), inForce.maxBytes(), attributes);
    }

    /**
     * What the settings or the code of a node asked for last. It differs from what is in force while that was changed by
     * hand.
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
     * The definition of the next amendment of a cache, to be created like a cache: that fails if another was quicker.
     *
     * @param now the cache as it is defined now
     * @param next what is to be in force; its name and its attributes for amendments do not matter
     * @param asked see {@link #asked}
     * @param by who changes it, in words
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
        ExpiryRule rule = asked.expiry();
        attributes.put(
                ASKED,
                asked.maxEntries() + " " + asked.maxBytes() + " "
                        + rule.onCreation().millis() + " "
                        + rule.onAccess().millis() + " "
                        + rule.onUpdate().millis());
        attributes.put(CACHE, name);
        attributes.put(CACHE_ID, String.valueOf(now.id()));
        attributes.put(NUMBER, String.valueOf(number));
        attributes.put(BY, by);
        return new CacheDefinition(
                name(name, number, now.id()), next.expiry(), next.maxEntries(), next.maxBytes(), attributes);
    }

    /**
     * How long a value lives that is written now, if nobody says otherwise.
     *
     * @param exists whether it takes the place of another
     */
    public static Expiry life(CacheDefinition inForce, boolean exists) {
        if (!isIn(inForce)) {
            return Expiry.BY_RULE;
        }
        return exists ? inForce.expiry().onUpdate() : inForce.expiry().onCreation();
    }
}
