package io.concordcache.raft.marshal.copy;

import io.concordcache.raft.marshal.inspect.FieldLayout;
import io.concordcache.raft.marshal.inspect.SerialAccess;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Adds the data in inherited fields to the copy of a bean. The values of the mutable fields are the last parts. */
final class InheritedFieldCopier implements ObjectCopier {
    private final ObjectCopier bean;
    private final Field[] immutable;
    private final @Nullable Object[] values;
    private final Field[] mutable;

    InheritedFieldCopier(ObjectCopier bean, Object original, List<Field> immutable, List<Field> mutable) {
        this.bean = bean;
        this.immutable = immutable.toArray(Field[]::new);
        this.values = immutable.stream()
                .map(field -> FieldLayout.get(field, original))
                .toArray();
        this.mutable = mutable.toArray(Field[]::new);
    }

    @Override
    public Object allocate() {
        Object copy = Objects.requireNonNull(bean.allocate());
        for (int i = 0; i < immutable.length; i++) {
            SerialAccess.set(immutable[i], copy, values[i]);
        }
        return copy;
    }

    @Override
    public Object complete(@Nullable Object allocated, @Nullable Object[] parts) {
        Object copy = bean.complete(allocated, parts);
        for (int i = 0; i < mutable.length; i++) {
            SerialAccess.set(mutable[i], copy, parts[parts.length - mutable.length + i]);
        }
        return copy;
    }

    @Override
    public boolean holds(Object copy, @Nullable Object[] parts) {
        return bean.holds(copy, parts);
    }
}
