package io.concordcache.raft.marshal;

import java.io.Externalizable;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.ObjectStreamClass;
import java.io.ObjectStreamField;
import java.io.OutputStream;
import java.lang.reflect.Array;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Serializes an object graph, rejecting anything that {@link GraphReader} would reject. */
final class GraphWriter extends ObjectOutputStream {
    private static final ClassValue<Integer> REFERENCE_FIELDS = new ClassValue<>() {
        @Override
        protected Integer computeValue(Class<?> type) {
            return countReferenceFields(type);
        }
    };

    private final ClassFilter.GraphCheck pass;
    private final DepthLimit depthLimit;
    private final GraphExpansionLimit expansionLimit;
    private final Consumer<Object> parts;
    private final UnaryOperator<Object> substitute;
    private @Nullable Map<Object, Object> unified;

    /** The stream's first graph, until its depth is checked. Later graphs refer back to it, which a {@link GraphProfile} does not know. */
    private @Nullable Object unprofiled;

    private boolean hasWritten;
    private long references;
    private int objectsBeforeDepthCheck;
    private @Nullable MarshalException refusal;

    /** @param parts receives each object that is written */
    GraphWriter(
            OutputStream out,
            ClassFilter.GraphCheck pass,
            DepthLimit depthLimit,
            Consumer<Object> parts,
            UnaryOperator<Object> substitute)
            throws IOException {
        super(out);
        this.pass = pass;
        this.depthLimit = depthLimit;
        this.expansionLimit = new GraphExpansionLimit(depthLimit);
        this.parts = parts;
        this.substitute = substitute;
        enableReplaceObject(true);
    }

    /**
     * Writes the graph. For a stable key class, equal strings and numbers are written as one object; otherwise two
     * equal keys could get different back references, depending on whether two fields share an instance.
     */
    void writeGraph(Object root) throws IOException {
        unified = StableKeyTypes.equalKeysGiveEqualBytes(root.getClass()) ? new HashMap<>() : null;
        unprofiled = !hasWritten && substitute.equals(UnaryOperator.identity()) ? root : null;
        hasWritten = true;
        objectsBeforeDepthCheck = depthLimit.written();
        writeObject(root);
        flush();
        if (refusal != null) {
            // A writeObject method swallowed the exception.
            throw refusal;
        }
    }

    @Override
    protected void annotateClass(Class<?> type) {
        try {
            pass.check(type);
        } catch (MarshalException e) {
            throw refuse(e);
        }
    }

    @Override
    protected void annotateProxyClass(Class<?> type) {
        throw refuse(ClassFilter.refused(type));
    }

    @Override
    protected Object replaceObject(Object original) {
        parts.accept(original);
        Object object = StoredForm.of(substitute.apply(original), pass);
        try {
            checkLimits(object);
        } catch (MarshalException e) {
            throw refuse(e);
        }
        if (unified != null && StableKeyTypes.isUnifiable(object.getClass())) {
            Object earlier = unified.putIfAbsent(object, object);
            return earlier == null ? object : earlier;
        }
        return object;
    }

    private void checkLimits(Object object) {
        Class<?> type = object.getClass();
        if (type.isArray() && Array.getLength(object) > GraphLimits.ARRAY_LENGTH) {
            throw GraphLimits.exceeded("more array elements", GraphLimits.ARRAY_LENGTH);
        }
        expansionLimit.beforeWriting(object);
        references += REFERENCE_FIELDS.get(type) + GraphExpansionLimit.elementsIn(object);
        if (references > GraphLimits.REFERENCES) {
            throw GraphLimits.exceeded("more references", GraphLimits.REFERENCES);
        }
        if (--objectsBeforeDepthCheck <= 0) {
            checkDepth();
        }
    }

    private void checkDepth() {
        Object root = unprofiled;
        unprofiled = null;
        if (root != null && GraphProfile.of(root).isWithin(depthLimit)) {
            objectsBeforeDepthCheck = Integer.MAX_VALUE;
            return;
        }
        int depth = depth();
        if (depth > depthLimit.written()) {
            throw depthLimit.exceeded();
        }
        // Each object adds at most one level, so the limit cannot be exceeded sooner.
        objectsBeforeDepthCheck = Math.max(depthLimit.stride(), depthLimit.written() - depth + 1);
    }

    /**
     * Counts stack frames, because ObjectOutputStream does not expose its depth. If a JDK renames the method, this
     * returns 0 and the limit is enforced only on read.
     */
    private static int depth() {
        return StackWalker.getInstance().walk(frames -> (int) frames.takeWhile(
                        frame -> !frame.getClassName().equals("io.concordcache.raft.marshal.StandardMarshaller"))
                .filter(frame -> frame.getMethodName().equals("writeObject0")
                        && frame.getClassName().equals(ObjectOutputStream.class.getName()))
                .count());
    }

    private MarshalException refuse(MarshalException e) {
        if (refusal == null) {
            refusal = e;
        }
        return e;
    }

    private static int countReferenceFields(Class<?> type) {
        int count = 0;
        for (Class<?> each = type; each != null; each = each.getSuperclass()) {
            ObjectStreamClass description = ObjectStreamClass.lookup(each);
            if (description != null && !Externalizable.class.isAssignableFrom(each)) {
                for (ObjectStreamField field : description.getFields()) {
                    count += field.isPrimitive() ? 0 : 1;
                }
            }
        }
        return count;
    }
}
