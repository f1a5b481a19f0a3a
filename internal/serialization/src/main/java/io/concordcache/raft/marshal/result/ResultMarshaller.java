package io.concordcache.raft.marshal.result;

import io.concordcache.raft.marshal.ExactReading;
import io.concordcache.raft.marshal.LibraryClassAllowList;
import io.concordcache.raft.marshal.LossDetector;
import io.concordcache.raft.marshal.MarshalException;
import io.concordcache.raft.marshal.MarshalInternals;
import io.concordcache.raft.marshal.Marshaller;
import io.concordcache.raft.marshal.StandardMarshaller;
import io.concordcache.raft.marshal.copy.ValueTemplate;
import io.concordcache.raft.marshal.copy.ValueTemplates;
import io.concordcache.raft.marshal.format.CheckedEncoding;
import io.concordcache.raft.marshal.inspect.FieldLayout;
import io.concordcache.raft.marshal.inspect.JdkClassAllowList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Adds method results to the values of another marshaller. {@link #marshalChecked} compares a result with what a hit would return, and puts it into a
 * {@link ResultEnvelope}, which is read only where its classes have the same shapes. Other values pass through unchanged. Thread-safe.
 */
public final class ResultMarshaller implements Marshaller, LossDetector, ValueTemplate.Factory {
    private static final int MAX_REMEMBERED = 10_000;

    private final Marshaller plain;
    private final StandardMarshaller standard;

    /** The header for each set of classes that Java serialization has been seen to restore, and that leave it nothing to omit. */
    private final Map<Set<Class<?>>, byte[]> faithful = new ConcurrentHashMap<>();

    /** The fingerprints that are known to match the classes of this JVM. */
    private final Set<Long> matching = ConcurrentHashMap.newKeySet();

    /** @param standard the marshaller on which {@code plain} is built, and which resolves class names */
    public ResultMarshaller(Marshaller plain, StandardMarshaller standard) {
        this.plain = plain;
        this.standard = standard;
    }

    @Override
    public byte[] marshal(Object value) {
        return plain.marshal(value);
    }

    @Override
    public CheckedEncoding marshalChecked(Object value) {
        CheckedEncoding checked;
        try {
            checked = LossDetector.marshalChecked(plain, value);
        } catch (MarshalException e) {
            if (!e.isUnrepresentable()) {
                throw e;
            }
            return new CheckedEncoding(new byte[0], String.valueOf(e.getMessage()));
        }
        if (checked.loss() != null) {
            return checked;
        }
        List<Object> parts = checked.parts();
        Set<Class<?>> classes = parts == null ? null : classesOf(parts);
        byte[] header = classes == null ? null : faithful.get(classes);
        if (header == null || MarshalInternals.mayBeCyclic(value)) { // in a cycle, the same classes can lose keys
            ResultComparison comparison = new ResultComparison();
            String loss = findLoss(comparison, value, checked);
            if (loss != null) {
                return new CheckedEncoding(checked.bytes(), loss);
            }
            header = headerOf(classes == null ? classesOf(comparison.copies()) : classes);
            if (classes != null
                    && faithful.size() < MAX_REMEMBERED
                    && classes.stream().allMatch(ResultMarshaller::isPlain)) {
                faithful.put(classes, header);
            }
        }
        return new CheckedEncoding(ResultEnvelope.wrap(header, checked.bytes()), null);
    }

    private static byte[] headerOf(Set<Class<?>> classes) {
        return ResultEnvelope.header(
                ClassShapes.fingerprint(classes),
                classes.stream().map(Class::getName).sorted().toList());
    }

    private static boolean isPlain(Class<?> type) {
        return !ExactReading.mayOmitData(type)
                && (type.isEnum()
                        || LibraryClassAllowList.contains(type)
                        || !FieldLayout.of(type).hasHooks());
    }

    private @Nullable String findLoss(ResultComparison comparison, Object value, CheckedEncoding encoding) {
        try {
            String loss = comparison.findLoss(
                    value, Objects.requireNonNullElseGet(encoding.copy(), () -> plain.unmarshal(encoding.bytes())));
            List<Object> parts = encoding.parts();
            if (loss != null || parts == null) {
                return loss;
            }
            // The comparison does not enter every holder, but serialization does.
            Object[] hidden = parts.stream().filter(comparison::hasSkipped).toArray();
            return hidden.length == 0 ? null : comparison.findLoss(hidden, plain.unmarshal(plain.marshal(hidden)));
        } catch (RuntimeException | StackOverflowError e) {
            return "an object of " + value.getClass() + " cannot be compared with its copy: " + e;
        }
    }

    /** Returns the classes outside the JDK. */
    private static Set<Class<?>> classesOf(Collection<Object> parts) {
        Set<Class<?>> classes = new HashSet<>();
        for (Object part : parts) {
            Class<?> type = part instanceof Enum<?> constant ? constant.getDeclaringClass() : part.getClass();
            while (type.isArray()) {
                type = type.getComponentType();
            }
            if (!JdkClassAllowList.isJdk(type) && !type.isHidden()) {
                classes.add(type);
            }
        }
        return classes;
    }

    @Override
    public Object unmarshal(byte[] bytes) {
        if (!ResultEnvelope.isIn(bytes)) {
            return plain.unmarshal(bytes);
        }
        try {
            checkShapes(bytes);
            return plain.unmarshal(ResultEnvelope.payloadOf(bytes));
        } catch (MarshalException e) {
            // The filter may have admitted a class only as the return type of the other version's method.
            throw e.isOfOtherVersion() ? e : MarshalException.ofOtherVersion(String.valueOf(e.getMessage()), e);
        }
    }

    private void checkShapes(byte[] envelope) {
        long fingerprint = ResultEnvelope.fingerprintOf(envelope);
        if (matching.contains(fingerprint)) {
            return;
        }
        List<Class<?>> classes = ResultEnvelope.classNamesOf(envelope).stream()
                .<Class<?>>map(name -> MarshalInternals.resolve(standard, name))
                .filter(type -> !JdkClassAllowList.isJdk(type))
                .toList();
        if (ClassShapes.fingerprint(classes) != fingerprint) {
            throw MarshalException.ofOtherVersion(
                    "it was stored by another version of one of the classes "
                            + classes.stream().map(Class::getName).toList(),
                    null);
        }
        if (matching.size() < MAX_REMEMBERED) {
            matching.add(fingerprint);
        }
    }

    @Override
    public boolean isImmutable(Class<?> type) {
        return plain.isImmutable(type);
    }

    @Override
    public @Nullable ValueTemplate template(Object decoded) {
        return ValueTemplates.of(plain, decoded);
    }
}
