package io.concordcache.raft.marshal.key;

import io.concordcache.raft.marshal.copy.FieldCopier;
import io.concordcache.raft.marshal.inspect.FieldLayout;
import java.lang.reflect.Field;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Map;
import java.util.Objects;

/**
 * Gives equal keys of Spring Security's ACL cache one stored form. {@code ObjectIdentityImpl} compares numeric ids by their {@code long} value,
 * and the ACL service reads them from its database as {@code Long}. Clearing would not do: the service evicts only what it finds.
 */
final class AclIdentities {
    private static final String IDENTITY = "org.springframework.security.acls.domain.ObjectIdentityImpl";

    private AclIdentities() {}

    static boolean isIdentity(Class<?> type) {
        return type.getName().equals(IDENTITY);
    }

    /** Returns the object to write: a copy with a {@code Long} id, or the argument. */
    static Object withLongId(Object part) {
        if (isIdentity(part.getClass())) {
            for (Field field : FieldLayout.of(part.getClass()).serialized()) {
                if (FieldLayout.get(field, part) instanceof Number id && !(id instanceof Long) && isExact(id)) {
                    return Objects.requireNonNullElse(FieldCopier.copyWith(part, Map.of(field, id.longValue())), part);
                }
            }
        }
        return part;
    }

    /** Ids that only a truncation makes equal keep their own entries, as their hash codes give them in other caches. */
    private static boolean isExact(Number id) {
        return id instanceof Integer
                || id instanceof Short
                || id instanceof Byte
                || (id instanceof BigInteger whole && whole.bitLength() < Long.SIZE)
                || (id instanceof BigDecimal decimal
                        && Math.abs(decimal.scale()) < Long.SIZE
                        && decimal.compareTo(BigDecimal.valueOf(id.longValue())) == 0);
    }
}
