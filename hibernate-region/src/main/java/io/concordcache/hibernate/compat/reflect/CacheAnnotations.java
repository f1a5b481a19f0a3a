package io.concordcache.hibernate.compat.reflect;

import jakarta.persistence.Cacheable;
import jakarta.persistence.NamedQuery;
import jakarta.persistence.QueryHint;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Member;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.boot.Metadata;
import org.hibernate.boot.query.NamedHqlQueryDefinition;
import org.hibernate.boot.spi.BootstrapContext;
import org.hibernate.jpa.HibernateHints;
import org.hibernate.mapping.Collection;
import org.hibernate.mapping.Component;
import org.hibernate.mapping.PersistentClass;
import org.hibernate.mapping.Property;
import org.jspecify.annotations.Nullable;

/** Finds the entities, collections and named queries whose mapping refuses caching. Hibernate's boot model does not tell them from those that say nothing. */
public final class CacheAnnotations {
    private static final String MODELS = "org.hibernate.models.spi.";
    private static final String REFLECTION = "org.hibernate.annotations.common.reflection.";

    private final BootstrapContext context;

    public CacheAnnotations(BootstrapContext context) {
        this.context = context;
    }

    /** Returns whether an entity has {@code @Cacheable(false)}, also by inheritance or in {@code orm.xml}, or the access type {@code NONE}. */
    public boolean refusesCaching(PersistentClass entity) {
        if (entity.isCached()) {
            return entity.getCacheConcurrencyStrategy() == null;
        }
        return hierarchyOf(entity.getMappedClass())
                .flatMap(type -> cacheableOf(type).stream())
                .findFirst()
                .filter(annotation -> !annotation.value())
                .isPresent();
    }

    /** Returns whether a collection has the access type {@code NONE}. */
    public boolean refusesCaching(Collection collection) {
        PersistentClass owner = collection.getOwner();
        return refusesCaching(collection, owner.getMappedClass(), owner.getPropertyClosure());
    }

    private static boolean refusesCaching(Collection collection, @Nullable Class<?> owner, List<Property> properties) {
        return properties.stream()
                .anyMatch(each -> (each.getValue() instanceof Component component && !component.isDynamic())
                        ? refusesCaching(collection, component.getComponentClass(), component.getProperties())
                        : (collection.equals(each.getValue()) && hasAccessTypeNone(owner, each.getName())));
    }

    private static boolean hasAccessTypeNone(@Nullable Class<?> owner, String attribute) {
        return hierarchyOf(owner)
                .flatMap(type -> Stream.<AnnotatedElement>concat(
                        Stream.of(type.getDeclaredFields())
                                .filter(field -> field.getName().equals(attribute)),
                        Stream.of(type.getDeclaredMethods())
                                .filter(method -> method.getName().equalsIgnoreCase("get" + attribute))))
                .map(member -> member.getAnnotation(Cache.class))
                .anyMatch(annotation -> annotation != null && annotation.usage() == CacheConcurrencyStrategy.NONE);
    }

    /** Removes the hint {@code false} that Hibernate gives to each of JPA's {@code @NamedQuery} without a hint. Must precede their compilation. */
    public static void removeDefaultHints(Metadata metadata) {
        metadata.getEntityBindings().stream()
                .flatMap(entity -> hierarchyOf(entity.getMappedClass()))
                .distinct()
                .flatMap(type -> Stream.of(type.getDeclaredAnnotationsByType(NamedQuery.class)))
                .filter(query ->
                        Stream.of(query.hints()).map(QueryHint::name).noneMatch(HibernateHints.HINT_CACHEABLE::equals))
                .forEach(query -> removeHint(metadata.getNamedHqlQueryMapping(query.name()), query.query()));
    }

    /** A definition with another text is from {@code orm.xml}, and may have its own hint. */
    private static void removeHint(@Nullable NamedHqlQueryDefinition<?> definition, String text) {
        if (definition != null && text.equals(definition.getHqlString())) {
            Members.find(definition.getClass(), "cacheable")
                    .filter(field -> Boolean.FALSE.equals(Members.get(field, definition)))
                    .ifPresent(field -> Members.set(field, definition, null));
        }
    }

    /** A dynamic map has no class. */
    private static Stream<Class<?>> hierarchyOf(@Nullable Class<?> type) {
        return type == null ? Stream.empty() : Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass);
    }

    /** Hibernate's own view of a class includes {@code orm.xml}. Quarkus has discarded that view at run time. */
    private Optional<Cacheable> cacheableOf(Class<?> type) {
        return call(context, BootstrapContext.class.getName() + "#getModelsContext/0")
                .flatMap(models -> call(models, MODELS + "ModelsContext#getClassDetailsRegistry/0"))
                .flatMap(classes -> call(classes, MODELS + "ClassDetailsRegistry#findClassDetails/1", type.getName()))
                .flatMap(details -> call(
                        details, MODELS + "AnnotationTarget#getDirectAnnotationUsage/java.lang.Class", Cacheable.class))
                .or(() -> call(context, BootstrapContext.class.getName() + "#getReflectionManager/0")
                        .flatMap(manager -> call(manager, REFLECTION + "ReflectionManager#toXClass/1", type))
                        .flatMap(details ->
                                call(details, REFLECTION + "XAnnotatedElement#getAnnotation/1", Cacheable.class)))
                .map(Cacheable.class::cast)
                .or(() -> Optional.ofNullable(type.getDeclaredAnnotation(Cacheable.class)));
    }

    /** Returns nothing if this version of Hibernate lacks the method. */
    private static Optional<Object> call(Object target, String method, Object... arguments) {
        Optional<Member> member = Members.find(method);
        return member.isEmpty() ? Optional.empty() : Optional.ofNullable(Members.get(member.get(), target, arguments));
    }
}
