package io.concordcache.raft.marshal.copy;

import io.concordcache.raft.marshal.BuiltInCodec;
import io.concordcache.raft.marshal.Marshaller;
import io.concordcache.raft.marshal.StandardMarshaller;
import org.jspecify.annotations.Nullable;

/** Chooses the {@link ValueTemplate} of a decoded value. */
public final class ValueTemplates {

    private ValueTemplates() {}

    /**
     * Returns the template of a value that the marshaller has just decoded and that has not been published. The caller
     * may hand out the value afterwards.
     *
     * @return null if each reader must decode the value
     */
    public static @Nullable ValueTemplate of(Marshaller marshaller, Object decoded) {
        if (marshaller.isImmutable(decoded.getClass())) {
            return ValueTemplate.sharing(decoded);
        } else if (marshaller instanceof StandardMarshaller standard) {
            // Decoding a compact encoding is as fast as copying it.
            return BuiltInCodec.of(decoded.getClass()) == null ? TemplateCompiler.compile(decoded, standard) : null;
        }
        return marshaller instanceof ValueTemplate.Factory factory ? factory.template(decoded) : null;
    }
}
