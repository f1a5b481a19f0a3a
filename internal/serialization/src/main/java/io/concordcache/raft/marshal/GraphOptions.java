package io.concordcache.raft.marshal;

import java.util.function.UnaryOperator;

/**
 * Where a {@link StandardMarshaller} departs from Java serialization. Internal to Concord.
 *
 * @param onWrite replaces each object before it is written
 * @param onRead replaces each object that was read from a stream without inherited fields
 * @param inheritedLimit the size in bytes up to which a value is written with its {@link InheritedFields}; 0 for never
 * @param warnsOfLoss whether the marshaller warns of inherited fields that it does not write
 */
public record GraphOptions(
        UnaryOperator<Object> onWrite, UnaryOperator<Object> onRead, int inheritedLimit, boolean warnsOfLoss) {
    /** For a caller that stores no value that would lose a field. */
    public static final GraphOptions CHECKED_BY_CALLER =
            new GraphOptions(UnaryOperator.identity(), UnaryOperator.identity(), 0, false);

    static final GraphOptions NONE = forValues(0);

    /** Returns the options for the values of a cache. */
    public static GraphOptions forValues(int maxBytes) {
        return new GraphOptions(UnaryOperator.identity(), UnaryOperator.identity(), maxBytes, true);
    }
}
