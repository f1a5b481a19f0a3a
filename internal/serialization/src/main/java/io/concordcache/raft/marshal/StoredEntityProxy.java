package io.concordcache.raft.marshal;

import static io.concordcache.raft.marshal.inspect.HibernateObjects.field;

import java.io.Serializable;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The serialized form of an uninitialized Hibernate lazy association: the entity's class and id. It is read as a
 * detached proxy, which returns its id and throws {@code LazyInitializationException} for everything else. Hibernate's
 * own form would also let the bytes choose interfaces, a type with accessors and a session factory to load from. The
 * name and fields of this class are part of the stored format.
 */
final class StoredEntityProxy implements Serializable {
    private static final long serialVersionUID = 1;

    private static final String HIBERNATE_FORM = "org.hibernate.proxy.pojo.bytebuddy.SerializableProxy";
    private static final String PROXY_INTERFACE = "org.hibernate.proxy.HibernateProxy";

    /** Matches no session factory. */
    private static final String NO_FACTORY = "";

    private final String entityName;
    private final Class<?> entityClass;

    @SuppressWarnings("serial") // Hibernate declares the id as Object
    private final Object id;

    private final @Nullable String idGetter;

    private StoredEntityProxy(String entityName, Class<?> entityClass, Object id, @Nullable String idGetter) {
        this.entityName = entityName;
        this.entityClass = entityClass;
        this.id = id;
        this.idGetter = idGetter;
    }

    /** Returns whether the object is the serialization replacement of a Hibernate proxy. */
    static boolean isHibernateForm(Object object) {
        return object.getClass().getName().equals(HIBERNATE_FORM);
    }

    /**
     * Returns the substitute, or the argument itself if its class is not an annotated entity or the Hibernate version
     * is unknown.
     */
    static Object of(Object form) {
        return field(form, "entityName") instanceof String name
                        && field(form, "persistentClass") instanceof Class<?> type
                        && isEntity(type)
                        && field(form, "id") instanceof Serializable id
                ? new StoredEntityProxy(name, type, id, (String) field(form, "identifierGetterMethodName"))
                : form;
    }

    private static boolean isEntity(Class<?> type) {
        return Arrays.stream(type.getAnnotations())
                .anyMatch(each -> each.annotationType().getName().equals("jakarta.persistence.Entity"));
    }

    private @Nullable Method getter() {
        for (Class<?> each = entityClass; each != null; each = each.getSuperclass()) {
            for (Method method : each.getDeclaredMethods()) {
                if (method.getName().equals(idGetter) && method.getParameterCount() == 0 && !method.isBridge()) {
                    return method;
                }
            }
        }
        return null;
    }

    private Object readResolve() {
        if (!isEntity(entityClass)) {
            throw MarshalException.ofOtherVersion(
                    "a lazy association was stored, but " + entityClass + " is not an entity in this JVM", null);
        }
        try {
            ClassLoader loader = entityClass.getClassLoader();
            Class<?> form = Class.forName(HIBERNATE_FORM, true, loader);
            Class<?>[] interfaces = {Class.forName(PROXY_INTERFACE, false, loader)};
            Constructor<?> constructor = form.getConstructors()[0];
            Method resolve = form.getDeclaredMethod("readResolve");
            resolve.setAccessible(true);
            return Objects.requireNonNull(resolve.invoke(constructor.newInstance(
                    entityName, entityClass, interfaces, id, null, NO_FACTORY, null, false, getter(), null, null)));
        } catch (ReflectiveOperationException e) {
            throw MarshalException.ofOtherVersion(
                    "a lazy association to " + entityClass.getName()
                            + " cannot be read with this version of Hibernate: "
                            + MarshalException.printable(String.valueOf(e.getCause() == null ? e : e.getCause())),
                    e);
        }
    }
}
