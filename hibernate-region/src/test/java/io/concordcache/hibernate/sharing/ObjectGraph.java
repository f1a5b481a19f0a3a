package io.concordcache.hibernate.sharing;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Collection;
import java.util.Collections;
import java.util.Date;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.hibernate.Hibernate;

/** All objects that an application can reach from a result. */
final class ObjectGraph {
    private final Set<Object> objects = Collections.newSetFromMap(new IdentityHashMap<>());
    private final String text;

    ObjectGraph(Object root) {
        text = visit(root);
    }

    /** Returns the values from before any edit. */
    String text() {
        return text;
    }

    private String visit(Object proxy) {
        Object value = Hibernate.unproxy(proxy);
        if (value == null) {
            return "null";
        }
        objects.add(value);
        if (value instanceof Date date) {
            return String.valueOf(date.getTime());
        } else if (value instanceof Calendar time) {
            return String.valueOf(time.getTimeInMillis());
        } else if (value instanceof byte[] bytes) {
            return Arrays.toString(bytes);
        } else if (value instanceof Object[] array) {
            return visitAll(Arrays.stream(array));
        } else if (value instanceof Collection<?> all) {
            return visitAll(all.stream());
        } else if (value instanceof Map<?, ?> map) {
            return visitAll(map.entrySet().stream().flatMap(each -> Stream.of(each.getKey(), each.getValue())));
        }
        return fields(value).isEmpty()
                ? value.toString()
                : visitAll(fields(value).stream().map(field -> read(field, value)));
    }

    private String visitAll(Stream<?> parts) {
        return parts.map(this::visit).toList().toString();
    }

    /** Changes each object in place, if it can be changed. */
    void edit() {
        objects.forEach(ObjectGraph::edit);
    }

    private static void edit(Object value) {
        if (value instanceof Date date) {
            date.setTime(date.getTime() + 1000);
        } else if (value instanceof Calendar time) {
            time.add(Calendar.YEAR, 1);
        } else if (value instanceof byte[] bytes) {
            bytes[0]++;
        } else if (value instanceof Object[] array) {
            Arrays.fill(array, null);
        } else if (value instanceof Collection<?> all) {
            all.clear();
        } else if (value instanceof Map<?, ?> map) {
            map.clear();
        } else if (value instanceof ObjectNode tree) {
            tree.removeAll();
        }
        try {
            for (Field field : fields(value)) {
                if (field.getType() == int.class) {
                    field.setInt(value, field.getInt(value) + 1);
                }
            }
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    private static List<Field> fields(Object value) {
        return value.getClass().getEnclosingClass() == MutableEntities.class
                ? Stream.of(value.getClass().getDeclaredFields())
                        .filter(field -> !Modifier.isStatic(field.getModifiers()))
                        .toList()
                : List.of();
    }

    private static Object read(Field field, Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }
}
