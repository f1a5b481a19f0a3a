package io.concordcache.hibernate.graph;

import jakarta.persistence.Embeddable;
import jakarta.persistence.Entity;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.proxy.HibernateProxy;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;

/** Prints all that is loaded below an entity, without loading more: values, proxies and read-only flags. */
public final class LoadedState {
    private final Session session;
    private final Set<Object> path = Collections.newSetFromMap(new IdentityHashMap<>());

    private LoadedState(Session session) {
        this.session = session;
    }

    public static String of(Session session, Object entity) {
        return new LoadedState(session).print(entity);
    }

    public static String withoutProxies(String state) {
        return state.replace("proxy of ", "");
    }

    private String print(Object value) {
        if (!Hibernate.isInitialized(value)) {
            return "lazy";
        }
        if (value instanceof HibernateProxy) {
            return "proxy of " + print(Hibernate.unproxy(value));
        }
        if (value instanceof Map<?, ?> map) {
            return print(map.keySet()) + print(map.values());
        }
        if (value instanceof Collection<?> all) {
            Stream<String> elements = all.stream().map(this::print);
            return (all instanceof List ? elements : elements.sorted(Comparator.comparing(LoadedState::withoutProxies)))
                    .toList()
                    .toString();
        }
        if (value == null
                || !(value.getClass().isAnnotationPresent(Entity.class)
                        || value.getClass().isAnnotationPresent(Embeddable.class))) {
            return value instanceof byte[] bytes ? Arrays.toString(bytes) : String.valueOf(value);
        }
        return path.contains(value) ? "cycle" : printFields(value);
    }

    private String printFields(Object value) {
        path.add(value);
        Map<String, String> fields = new TreeMap<>();
        for (Field field : ReflectionSupport.findFields(
                value.getClass(),
                each -> !each.getName().startsWith("$") && !Modifier.isStatic(each.getModifiers()),
                HierarchyTraversalMode.TOP_DOWN)) {
            Object content = ReflectionSupport.tryToReadFieldValue(field, value).getOrThrow(IllegalStateException::new);
            fields.put(
                    field.getName(), Hibernate.isPropertyInitialized(value, field.getName()) ? print(content) : "lazy");
        }
        path.remove(value);
        boolean isReadOnly = value.getClass().isAnnotationPresent(Entity.class)
                && session.contains(value)
                && session.isReadOnly(value);
        return (isReadOnly ? "read-only " : "") + fields;
    }
}
