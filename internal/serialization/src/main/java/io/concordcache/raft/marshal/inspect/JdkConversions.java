package io.concordcache.raft.marshal.inspect;

import static java.util.Map.entry;

import io.concordcache.raft.marshal.inspect.KeyConversion.Kind;
import java.io.File;
import java.math.BigDecimal;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** Lists the JDK's objects that equal others with a different canonical form. Their fields are inaccessible, so they cannot be probed. */
final class JdkConversions {
    /** By name, because a runtime may lack their modules. Subclasses are included. */
    private static final Map<String, Kind> CLASSES = Map.ofEntries(
            entry("com.sun.security.auth.LdapPrincipal", Kind.NOTATION),
            entry("java.awt.geom.Point2D", Kind.NUMBER_TYPE),
            entry("java.awt.geom.RectangularShape", Kind.NUMBER_TYPE),
            entry("java.net.URL", Kind.NOTATION),
            entry("javax.crypto.spec.SecretKeySpec", Kind.LETTER_CASE),
            entry("javax.management.ObjectName", Kind.NOTATION),
            entry("javax.naming.ldap.LdapName", Kind.NOTATION),
            entry("javax.naming.ldap.Rdn", Kind.NOTATION),
            entry("javax.security.auth.x500.X500Principal", Kind.NOTATION),
            entry("javax.xml.datatype.Duration", Kind.NOTATION),
            entry("javax.xml.datatype.XMLGregorianCalendar", Kind.TIME_ZONE),
            entry("javax.xml.namespace.QName", Kind.NOTATION));

    private static final boolean IS_WINDOWS = File.separatorChar == '\\';

    private JdkConversions() {}

    /** @param part a JDK object or a container */
    static @Nullable KeyConversion of(Object part) {
        Kind kind = kindOf(part);
        return kind == null ? null : new KeyConversion(kind, part.getClass(), null);
    }

    private static @Nullable Kind kindOf(Object part) {
        if (part instanceof Object[] || part instanceof Number) {
            return null;
        } else if (part instanceof SortedSet<?> set) {
            return set.isEmpty() ? null : kindOf(set.comparator(), set.first());
        } else if (part instanceof SortedMap<?, ?> map) {
            return map.isEmpty() ? null : kindOf(map.comparator(), map.firstKey());
        } else if (part instanceof URI uri) {
            return hasCanonicalForm(uri) ? null : Kind.LETTER_CASE;
        } else if (part instanceof InetSocketAddress address) {
            return address.isUnresolved() ? Kind.LETTER_CASE : null;
        } else if (part instanceof Inet6Address address) {
            return address.getScopeId() == 0 ? null : Kind.NOTATION;
        } else if (IS_WINDOWS && (part instanceof File || part instanceof Path)) {
            return Kind.LETTER_CASE;
        }
        Kind kind = null;
        for (Class<?> type = part.getClass(); kind == null && type != null; type = type.getSuperclass()) {
            kind = CLASSES.get(type.getName());
        }
        return kind;
    }

    /** Only the text of an ASCII URI is rewritten. Of the others, case is ignored in the scheme, the host and escapes. */
    private static boolean hasCanonicalForm(URI uri) {
        String text = uri.toString();
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) >= 0x80) {
                return uri.getScheme() == null && uri.getHost() == null && text.indexOf('%') < 0;
            }
        }
        return true;
    }

    /** The {@code equals} of a sorted set or map looks elements up with its comparator. */
    @SuppressWarnings("unchecked") // it has accepted this element
    private static @Nullable Kind kindOf(@Nullable Comparator<?> order, @Nullable Object element) {
        if (order == null) {
            return element instanceof BigDecimal ? Kind.SCALE : null;
        } else if (!(element instanceof String || element instanceof BigDecimal)) {
            return null;
        }
        Comparator<Object> comparator = (Comparator<Object>) order;
        for (EquivalentValues values : EquivalentValues.of(element, element.getClass())) {
            if (EqualsProbe.holds(() -> comparator.compare(values.one(), values.equivalent()) == 0
                    && comparator.compare(values.one(), values.different()) != 0)) {
                return values.kind();
            }
        }
        return null;
    }
}
