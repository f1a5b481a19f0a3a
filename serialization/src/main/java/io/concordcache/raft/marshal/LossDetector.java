package io.concordcache.raft.marshal;

import org.jspecify.annotations.Nullable;

/** A marshaller that accepts some values although it cannot restore them, and can tell which. Internal to Concord. */
public interface LossDetector {
    /**
     * Describes what a reader of this value would miss, or returns null if that is only what the value's classes exclude.
     *
     * @throws MarshalException if the value is not accepted
     */
    @Nullable
    String findLoss(Object value);

    /** Like {@link #findLoss(Object)}, for any marshaller. An application's own is trusted. */
    static @Nullable String findLoss(Marshaller marshaller, Object value) {
        if (marshaller instanceof StandardMarshaller standard) {
            return standard.findLoss(value);
        }
        return marshaller instanceof LossDetector detector ? detector.findLoss(value) : null;
    }
}
