package io.concordcache.hibernate.compat;

import io.concordcache.hibernate.compat.reflect.Coupling;
import io.concordcache.hibernate.compat.reflect.Members;
import java.util.stream.Stream;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.type.ComponentType;
import org.hibernate.type.ManyToOneType;
import org.hibernate.type.Type;

/**
 * Makes a hit load the target of a lazy reference to a unique key, as a select does without bytecode enhancement. An entry has the target's id, of which
 * Hibernate would make a proxy that fails once the session is closed.
 */
public final class UniqueKeyReferences {
    private UniqueKeyReferences() {}

    /** Changes no select, because only the assembly of cached state asks the type whether it is eager. */
    public static void loadWithHits(SessionFactoryImplementor factory) {
        factory.getMappingMetamodel().forEachEntityDescriptor(entity -> {
            if (entity.canReadFromCache()
                    && !entity.getBytecodeEnhancementMetadata().isEnhancedForLazyLoading()) {
                Stream.of(entity.getPropertyTypes()).forEach(UniqueKeyReferences::makeEager);
            }
        });
    }

    private static void makeEager(Type type) {
        if (type instanceof ComponentType embeddable) {
            Stream.of(embeddable.getSubtypes()).forEach(UniqueKeyReferences::makeEager);
        } else if (type instanceof ManyToOneType reference && !reference.isReferenceToPrimaryKey()) {
            Members.set(Coupling.REFERENCE_IS_EAGER.member(), reference, true);
        }
    }
}
