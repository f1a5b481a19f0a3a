package io.concordcache.raft.settings;

import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Copies settings records with some components changed. */
public final class RecordCopier {
    private RecordCopier() {}

    /**
     * Returns a copy with other values for the named components; {@code a.b} is a component of the record {@code a}.
     */
    @SuppressWarnings("unchecked") // the copy has the same class
    public static <R extends Record> R with(R settings, Map<String, ?> changes) {
        RecordComponent[] components = settings.getClass().getRecordComponents();
        List<String> names =
                Arrays.stream(components).map(RecordComponent::getName).toList();
        Map<String, Map<String, Object>> within = new HashMap<>();
        Map<String, Object> own = new HashMap<>();
        changes.forEach((name, value) -> {
            int dot = name.indexOf('.');
            if (dot < 0) {
                own.put(name, value);
            } else {
                within.computeIfAbsent(name.substring(0, dot), record -> new HashMap<>())
                        .put(name.substring(dot + 1), value);
            }
        });
        if (!names.containsAll(own.keySet()) || !names.containsAll(within.keySet())) {
            throw new IllegalArgumentException(changes.keySet() + " are not all among " + names);
        }
        List<Object> values = new ArrayList<>();
        try {
            for (RecordComponent each : components) {
                Object before = each.getAccessor().invoke(settings);
                values.add(
                        within.containsKey(each.getName())
                                ? with((Record) before, within.get(each.getName()))
                                : own.getOrDefault(each.getName(), before));
            }
            return (R) settings.getClass()
                    .getConstructor(Arrays.stream(components)
                            .map(RecordComponent::getType)
                            .toArray(Class<?>[]::new))
                    .newInstance(values.toArray());
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(e);
        }
    }
}
