package io.concordcache.raft.marshal.inspect;

import java.math.BigDecimal;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether the {@code equals} of one collection or map class outside the JDK converts the strings or decimals in it. Like a
 * {@link ConversionProbe}, it probes only the first instance with each sort of content. Thread-safe.
 */
final class ContainerProbe {
    private static final ClassValue<ContainerProbe> PROBES = new ClassValue<>() {
        @Override
        protected ContainerProbe computeValue(Class<?> type) {
            return new ContainerProbe();
        }
    };

    private enum Content {
        TEXT,
        DECIMAL,
        TEXT_VALUE,
        DECIMAL_VALUE
    }

    private final Set<Content> probed = ConcurrentHashMap.newKeySet();
    private volatile @Nullable KeyConversion found;

    private ContainerProbe() {}

    /** Returns what this or an earlier instance has shown; null for any other object. */
    static @Nullable KeyConversion conversionOf(Object part) {
        if (!(part instanceof Collection || part instanceof Map) || JdkClassAllowList.isJdk(part.getClass())) {
            return null;
        }
        ContainerProbe probe = PROBES.get(part.getClass());
        probe.probeOnce(part, EquivalentValues.firstElement(part), Content.TEXT, Content.DECIMAL);
        if (part instanceof Map<?, ?> map) {
            probe.probeOnce(
                    part, EquivalentValues.firstElement(map.values()), Content.TEXT_VALUE, Content.DECIMAL_VALUE);
        }
        return probe.found;
    }

    private void probeOnce(Object container, @Nullable Object element, Content ifText, Content ifDecimal) {
        Content content = element instanceof String ? ifText : element instanceof BigDecimal ? ifDecimal : null;
        if (element == null || content == null || probed.contains(content)) {
            return;
        }
        EquivalentValues.of(element, element.getClass()).stream()
                .flatMap(values -> values.map(
                        variant -> SerialCopies.of(container, part -> element.equals(part) ? variant : part)))
                .filter(ContainerProbe::isConverted)
                .findFirst()
                .ifPresent(copies -> found = new KeyConversion(copies.kind(), container.getClass(), null));
        probed.add(content);
    }

    /** Deserialization may have normalized the elements, which leaves one form. */
    private static boolean isConverted(EquivalentValues copies) {
        return EqualsProbe.areMutuallyEqual(copies.one(), copies::equivalent)
                && !EqualsProbe.areEqual(copies.one(), copies.different())
                && EqualsProbe.holds(() -> Elements.of(copies.one()) instanceof Elements one
                        && Elements.of(copies.equivalent()) instanceof Elements other
                        && !(one.values().containsAll(other.values())
                                && other.values().containsAll(one.values())));
    }
}
