package io.concordcache.jcache;

import io.concordcache.raft.marshal.LossDetector;
import io.concordcache.raft.marshal.Marshaller;
import io.concordcache.raft.marshal.copy.ValueTemplate;
import io.concordcache.raft.marshal.copy.ValueTemplates;
import io.concordcache.raft.marshal.format.CheckedEncoding;
import java.lang.reflect.Type;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The value marshaller of an open cache; rebuilds its delegate whenever another type is declared. Thread-safe. */
final class DeclaredTypesMarshaller implements Marshaller, LossDetector, ValueTemplate.Factory {
    private record Current(Set<Type> types, Marshaller marshaller) {}

    private final Supplier<Set<Type>> declared;
    private final Function<Set<Type>, Marshaller> factory;
    private volatile Current current;

    /** @param declared returns the same instance until a type is added */
    DeclaredTypesMarshaller(Supplier<Set<Type>> declared, Function<Set<Type>, Marshaller> factory) {
        this.declared = declared;
        this.factory = factory;
        Set<Type> types = declared.get();
        this.current = new Current(types, factory.apply(types));
    }

    @SuppressWarnings("ReferenceEquality") // see the constructor
    private Marshaller delegate() {
        Current known = current;
        Set<Type> types = declared.get();
        if (known.types != types) {
            known = new Current(types, factory.apply(types));
            current = known;
        }
        return known.marshaller;
    }

    @Override
    public byte[] marshal(Object value) {
        return delegate().marshal(value);
    }

    @Override
    public Object unmarshal(byte[] bytes) {
        return delegate().unmarshal(bytes);
    }

    @Override
    public @Nullable ValueTemplate template(Object decoded) {
        return ValueTemplates.of(delegate(), decoded);
    }

    @Override
    public CheckedEncoding marshalChecked(Object value) {
        return LossDetector.marshalChecked(delegate(), value);
    }
}
