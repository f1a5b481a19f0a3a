package io.concordcache.raft.marshal;

import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Lists data classes of widely used libraries whose code is too complex for
 * {@link io.concordcache.raft.marshal.inspect.DeserializationAnalyzer}: collections, dates, pages and authentication
 * tokens. Deserializing them creates collections, numbers and dates, and calls {@code equals}, {@code hashCode} and
 * {@code compareTo} on their elements, as JDK collections do.
 */
public final class LibraryClassAllowList {
    private static final ClassPatterns PATTERNS = new ClassPatterns(List.of(
            "com.fasterxml.jackson.databind.node.NodeSerialization", // the serialized form of every node: its JSON text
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

    /** Individual classes from packages that also contain classes that hold and call functions. */
    private static final Pattern NAMES = Pattern.compile("io\\.vavr\\.Tuple\\d?|com\\.google\\.common\\."
            + "(base\\.(Absent|Optional|Present)"
            + "|collect\\.(\\w*Immutable\\w*"
            + "|Abstract(BiMap|ListMultimap|MapBasedMultimap|MapBasedMultiset|Multimap|SetMultimap|SortedSetMultimap)"
            + "|(Array|Hash|LinkedHash|LinkedList|Tree)(ListMultimap|Multimap|Multiset|BiMap|BasedTable|Table)"
            + "|StandardTable|StandardRowSortedTable|Range|Cut"
            + "|Ordering|NaturalOrdering|ReverseNaturalOrdering|ReverseOrdering|NullsFirstOrdering|NullsLastOrdering)"
            + "(\\$\\w+)?)");

    /** The base classes of generated protobuf messages, whose names appear in the serialized form. */
    private static final Set<String> MESSAGES = Set.of(
            "com.google.protobuf.GeneratedMessage",
            "com.google.protobuf.GeneratedMessageLite",
            "com.google.protobuf.GeneratedMessageV3");

    /** Guava's base classes, which only their own package can extend. */
    private static final Set<String> IMMUTABLE_COLLECTIONS =
            Set.of("com.google.common.collect.ImmutableCollection", "com.google.common.collect.ImmutableMap");

    /**
     * Classes that are safe to deserialize, but may omit state, so only the class filter treats them specially. The tests in {@code tests/libraries}
     * record the review of each.
     */
    private static final Set<String> REVIEWED = Set.of(
            "org.apache.shiro.authc.SimpleAuthenticationInfo",
            "org.apache.shiro.session.mgt.SimpleSession",
            "org.apache.shiro.subject.ImmutablePrincipalCollection",
            "org.apache.shiro.subject.SimplePrincipalCollection",
            "org.eclipse.persistence.indirection.IndirectList",
            "org.eclipse.persistence.indirection.IndirectMap",
            "org.eclipse.persistence.indirection.IndirectSet",
            "org.eclipse.persistence.indirection.ValueHolder",
            "org.eclipse.persistence.internal.helper.DatabaseField",
            "org.eclipse.persistence.internal.indirection.BackupValueHolder",
            "org.eclipse.persistence.internal.indirection.BatchValueHolder",
            "org.eclipse.persistence.internal.indirection.CacheBasedValueHolder",
            "org.eclipse.persistence.internal.indirection.DatabaseValueHolder",
            "org.eclipse.persistence.internal.indirection.QueryBasedValueHolder",
            "org.eclipse.persistence.internal.indirection.UnitOfWorkQueryValueHolder",
            "org.eclipse.persistence.internal.indirection.UnitOfWorkValueHolder",
            "org.eclipse.persistence.internal.sessions.AbstractRecord",
            "org.eclipse.persistence.internal.sessions.ArrayRecord",
            "org.eclipse.persistence.sessions.DatabaseRecord",
            "org.eclipse.persistence.tools.schemaframework.ConstraintObjectDefinition",
            "org.eclipse.persistence.tools.schemaframework.DatabaseObjectDefinition",
            "org.eclipse.persistence.tools.schemaframework.ForeignKeyConstraint",
            "org.eclipse.persistence.tools.schemaframework.IndexDefinition",
            "org.eclipse.persistence.tools.schemaframework.KeyConstraintObjectDefinition",
            "org.springframework.security.acls.domain.AclImpl");

    static boolean isSafeToDeserialize(Class<?> type) {
        return contains(type) || REVIEWED.contains(type.getName());
    }

    public static boolean contains(Class<?> type) {
        return PATTERNS.matches(type) || NAMES.matcher(type.getName()).matches() || extendsAny(type, MESSAGES);
    }

    /** Returns whether the class is an immutable collection or map despite its non-final fields. */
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

    private LibraryClassAllowList() {}
}
