package io.concordcache.raft.marshal;

import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Data of libraries that are in wide use and whose code is more than {@link io.concordcache.raft.marshal.inspect.DeserializationAnalyzer} follows: collections, dates, pages,
 * and who has logged in.
 * Such packages are there to hold data: what is read of them makes collections, numbers and dates, and calls {@code equals},
 * {@code hashCode} and {@code compareTo} of what it holds, as the collections of the JDK do.
 */
public final class LibraryClasses {
    private static final ClassPatterns PATTERNS = new ClassPatterns(List.of(
            "com.fasterxml.jackson.databind.node.NodeSerialization", // what all nodes are written as: their text
            "com.google.protobuf.GeneratedMessageLite$SerializedForm", // a message's class and its bytes
            "io.vavr.collection.*",
            "io.vavr.control.*",
            "kotlin.collections.**",
            "org.eclipse.collections.impl.bag.**",
            "org.eclipse.collections.impl.bimap.**",
            "org.eclipse.collections.impl.list.**",
            "org.eclipse.collections.impl.map.**",
            "org.eclipse.collections.impl.multimap.**",
            "org.eclipse.collections.impl.set.**",
            "org.eclipse.collections.impl.stack.**",
            "org.eclipse.collections.impl.tuple.**",
            "org.hibernate.collection.internal.*",
            "org.hibernate.collection.spi.*",
            "org.javamoney.moneta.FastMoney",
            "org.javamoney.moneta.Money",
            "org.joda.money.*",
            "org.joda.time.**",
            "org.springframework.cache.interceptor.SimpleKey",
            "org.springframework.cache.support.NullValue",
            "org.springframework.data.domain.*",
            "org.springframework.security.authentication.AbstractAuthenticationToken",
            "org.springframework.security.authentication.UsernamePasswordAuthenticationToken",
            "org.springframework.security.oauth2.core.oidc.OidcIdToken",
            "org.springframework.security.oauth2.core.oidc.OidcUserInfo",
            "org.springframework.security.oauth2.core.oidc.user.DefaultOidcUser",
            "org.springframework.security.oauth2.jwt.Jwt",
            "tools.jackson.databind.node.NodeSerialization"));

    /** Those of packages that also have classes which hold functions, and call them. */
    private static final Pattern NAMES = Pattern.compile("io\\.vavr\\.Tuple\\d?|com\\.google\\.common\\."
            + "(base\\.(Absent|Optional|Present)"
            + "|collect\\.(\\w*Immutable\\w*"
            + "|Abstract(BiMap|ListMultimap|MapBasedMultimap|MapBasedMultiset|Multimap|SetMultimap|SortedSetMultimap)"
            + "|(Array|Hash|LinkedHash|LinkedList|Tree)(ListMultimap|Multimap|Multiset|BiMap|BasedTable|Table)"
            + "|StandardTable|StandardRowSortedTable|Range|Cut"
            + "|Ordering|NaturalOrdering|ReverseNaturalOrdering|ReverseOrdering|NullsFirstOrdering|NullsLastOrdering)"
            + "(\\$\\w+)?)");

    /** The generated messages of protobuf, which a stream names in their serialized form. */
    private static final Set<String> MESSAGES = Set.of(
            "com.google.protobuf.GeneratedMessage",
            "com.google.protobuf.GeneratedMessageLite",
            "com.google.protobuf.GeneratedMessageV3");

    /** Guava's; only its own package can extend them. */
    private static final Set<String> IMMUTABLE_COLLECTIONS =
            Set.of("com.google.common.collect.ImmutableCollection", "com.google.common.collect.ImmutableMap");

    public static boolean contains(Class<?> type) {
        return PATTERNS.matches(type) || NAMES.matcher(type.getName()).matches() || extendsAny(type, MESSAGES);
    }

    /** Whether it is a collection or map that never changes, although it has fields that are not final. */
    public static boolean isImmutableCollection(Class<?> type) {
        return extendsAny(type, IMMUTABLE_COLLECTIONS);
    }

    private static boolean extendsAny(Class<?> type, Set<String> names) {
        for (Class<?> each = type; each != null; each = each.getSuperclass()) {
            if (names.contains(each.getName())) {
                return true;
            }
        }
        return false;
    }

    private LibraryClasses() {}
}
