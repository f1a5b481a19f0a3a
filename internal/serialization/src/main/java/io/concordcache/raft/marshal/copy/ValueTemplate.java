package io.concordcache.raft.marshal.copy;

import io.concordcache.raft.marshal.MarshalException;
import io.concordcache.raft.marshal.format.Tag;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Gives each reader of a stored value the result of deserialization, without deserializing. A deeply immutable value is
 * shared. For any other value the template holds the immutable parts and the steps that rebuild the rest, including
 * cycles and shared references. It refers to nothing that a reader can modify. Thread-safe.
 */
public final class ValueTemplate {
    /** The estimated size of a step with its rebuilder and arrays, excluding their elements. */
    private static final int STEP_BYTES = 96;

    /** Rebuilds one mutable object. Not modified once its template exists. */
    static final class Step {
        private static final Step[] NO_LINKS = {};
        private static final int[] NO_POSITIONS = {};
        private static final Object[] NO_PARTS = {};
        private static final ObjectCopier UNDEFINED = (allocated, parts) -> {
            throw new IllegalStateException("the step is not defined");
        };

        private int index = -1;
        private ObjectCopier rebuilder = UNDEFINED;

        /** The immutable parts; null at {@link #positions}. */
        private @Nullable Object[] parts = NO_PARTS;

        private int[] positions = NO_POSITIONS;
        private Step[] links = NO_LINKS;

        /**
         * @param partsAndSteps the immutable parts and the steps of the mutable ones; this step takes ownership of the
         *     array
         */
        void define(int index, ObjectCopier rebuilder, @Nullable Object[] partsAndSteps) {
            this.index = index;
            this.rebuilder = rebuilder;
            this.parts = partsAndSteps.length == 0 ? NO_PARTS : partsAndSteps;
            int count = 0;
            for (Object part : parts) {
                count += part instanceof Step ? 1 : 0;
            }
            if (count > 0) {
                positions = new int[count];
                links = new Step[count];
            }
            for (int i = 0, link = 0; link < count; i++) {
                if (parts[i] instanceof Step step) {
                    positions[link] = i;
                    links[link++] = step;
                    parts[i] = null;
                }
            }
        }

        private @Nullable Object[] resolvedParts(@Nullable Object[] copies) {
            if (links.length == 0) {
                return parts;
            }
            @Nullable Object[] resolved = parts.clone();
            for (int i = 0; i < links.length; i++) {
                Object copy = copies[links[i].index];
                if (copy == null) {
                    throw new MarshalException("a cycle leads through an object that is constructed from its parts");
                }
                resolved[positions[i]] = copy;
            }
            return resolved;
        }
    }

    private final @Nullable Object shared;

    /** Parts precede their containers, except in cycles; the root is last. */
    private final Step[] steps;

    private ValueTemplate(@Nullable Object shared, Step[] steps) {
        this.shared = shared;
        this.steps = steps;
    }

    /** A marshaller that knows how its values can be shared or copied. */
    public interface Factory {
        /** See {@link ValueTemplates#of}. */
        @Nullable
        ValueTemplate template(Object decoded);
    }

    /**
     * Returns whether these bytes from the standard marshaller need Java deserialization. Other encodings decode as
     * fast as a template lookup.
     */
    public static boolean isWorthKeeping(byte[] bytes) {
        return bytes.length > 0 && bytes[0] == Tag.SERIALIZED;
    }

    public static ValueTemplate sharing(Object immutable) {
        return new ValueTemplate(immutable, Step.NO_LINKS);
    }

    /** Returns a copying template, or null if a trial copy fails or differs from the original. */
    static @Nullable ValueTemplate copying(List<Step> steps) {
        ValueTemplate template = new ValueTemplate(null, steps.toArray(Step[]::new));
        @Nullable Object[] copies = template.copyAll();
        for (Step step : steps) {
            Object copy = copies[step.index];
            if (copy == null || !step.rebuilder.holds(copy, step.resolvedParts(copies))) {
                return null;
            }
        }
        return template;
    }

    /** Returns the value if all readers may share one instance, otherwise null. */
    public @Nullable Object shared() {
        return shared;
    }

    /**
     * Returns the value for one reader, or null if an application constructor or {@code hashCode} throws; the caller
     * must then decode it.
     */
    public @Nullable Object instance() {
        if (shared != null) {
            return shared;
        }
        try {
            return copyAll()[steps.length - 1];
        } catch (RuntimeException e) {
            return null;
        }
    }

    private @Nullable Object[] copyAll() {
        @Nullable Object[] copies = new Object[steps.length];
        for (int i = 0; i < copies.length; i++) {
            copies[i] = steps[i].rebuilder.allocate();
        }
        for (int i = 0; i < copies.length; i++) {
            Step step = steps[i];
            if (copies[i] == null || step.parts.length > 0) {
                copies[i] = step.rebuilder.complete(copies[i], step.resolvedParts(copies));
            }
        }
        return copies;
    }

    /** Estimates the template's heap usage in bytes, beyond one instance of the value. */
    public long overheadBytes() {
        long bytes = 0;
        for (Step step : steps) {
            bytes += STEP_BYTES + 2L * Integer.BYTES * step.links.length;
        }
        return bytes;
    }
}
