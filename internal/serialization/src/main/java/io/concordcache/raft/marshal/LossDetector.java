package io.concordcache.raft.marshal;

import io.concordcache.raft.marshal.format.CheckedEncoding;
import org.jspecify.annotations.Nullable;

/** A marshaller that accepts some values although it cannot restore them, and can tell which. Internal to Concord. */
public interface LossDetector {
    /**
     * Like {@link Marshaller#marshal}, but returns a loss instead of logging it.
     *
     * @throws MarshalException if the value is not accepted
     */
    CheckedEncoding marshalChecked(Object value);

    /** Like {@link #marshalChecked(Object)}, for any marshaller. An application's own is trusted. */
    static CheckedEncoding marshalChecked(Marshaller marshaller, Object value) {
        if (marshaller instanceof StandardMarshaller standard) {
            return standard.marshalChecked(value);
        }
        return marshaller instanceof LossDetector detector
                ? detector.marshalChecked(value)
                : new CheckedEncoding(marshaller.marshal(value), null);
    }

    /** Returns only the {@linkplain CheckedEncoding#loss loss}. */
    default @Nullable String findLoss(Object value) {
        return marshalChecked(value).loss();
    }
}
