package io.concordcache.raft.marshal.json;

import com.fasterxml.jackson.annotation.JacksonAnnotation;
import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import com.fasterxml.jackson.annotation.JsonBackReference;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIgnoreType;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.concordcache.raft.marshal.inspect.FieldLayout;
import io.concordcache.raft.marshal.inspect.JdkClassAllowList;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A field that must survive a JSON round trip: it is neither transient nor ignored by a Jackson annotation.
 *
 * @param names its Java and JSON names
 * @param ignoredWithin the properties that it ignores in the objects it holds
 */
record JsonField(Field field, Set<String> names, Set<String> ignoredWithin) {
    private static final ClassValue<List<JsonField>> OF_CLASS = new ClassValue<>() {
        @Override
        protected List<JsonField> computeValue(Class<?> type) {
            return find(type);
        }
    };

    private static final ClassValue<Boolean> IS_ANNOTATED = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return hierarchy(type)
                    .flatMap(each -> Stream.<AnnotatedElement[]>of(
                            new AnnotatedElement[] {each}, each.getDeclaredFields(), each.getDeclaredMethods()))
                    .flatMap(Arrays::stream)
                    .flatMap(element -> Arrays.stream(element.getAnnotations()))
                    .map(Annotation::annotationType)
                    .anyMatch(kind -> kind.isAnnotationPresent(JacksonAnnotation.class)
                            || kind.isAnnotationPresent(JacksonAnnotationsInside.class));
        }
    };

    /** Returns whether a class, a supertype, or one of their fields or methods has a Jackson annotation. */
    static boolean hasJacksonAnnotations(Class<?> type) {
        return !type.isArray() && !JdkClassAllowList.isJdk(type) && IS_ANNOTATED.get(type);
    }

    /** @param type a non-JDK, non-array class */
    static List<JsonField> of(Class<?> type) {
        return OF_CLASS.get(type);
    }

    private static List<JsonField> find(Class<?> type) {
        List<Class<?>> hierarchy = hierarchy(type).distinct().toList();
        Set<String> ignoredByClass = ignoredProperties(hierarchy);
        List<JsonField> fields = new ArrayList<>();
        for (Field field : FieldLayout.of(type).all()) {
            List<AnnotatedElement> members = withAccessors(field, hierarchy);
            Set<String> names = new HashSet<>(Set.of(field.getName()));
            annotations(members, JsonProperty.class).forEach(property -> names.add(property.value()));
            boolean isIgnored = Modifier.isTransient(field.getModifiers())
                    || field.isSynthetic()
                    || !Collections.disjoint(names, ignoredByClass)
                    || annotations(members, JsonIgnore.class).anyMatch(JsonIgnore::value)
                    || annotations(members, JsonBackReference.class).findAny().isPresent()
                    || annotations(hierarchy(field.getType()).toList(), JsonIgnoreType.class)
                            .anyMatch(JsonIgnoreType::value);
            if (!isIgnored) {
                fields.add(new JsonField(field, names, ignoredProperties(members)));
            }
        }
        return List.copyOf(fields);
    }

    private static Stream<Class<?>> hierarchy(Class<?> type) {
        Stream<Class<?>> parents =
                Stream.concat(Stream.<Class<?>>ofNullable(type.getSuperclass()), Arrays.stream(type.getInterfaces()));
        return Stream.concat(Stream.of(type), parents.flatMap(JsonField::hierarchy));
    }

    private static List<AnnotatedElement> withAccessors(Field field, List<Class<?>> hierarchy) {
        Pattern accessor = Pattern.compile("(?i)(get|is|set)?" + Pattern.quote(field.getName()));
        List<AnnotatedElement> members = new ArrayList<>(List.of(field));
        hierarchy.stream()
                .flatMap(type -> Arrays.stream(type.getDeclaredMethods()))
                .filter(method -> accessor.matcher(method.getName()).matches())
                .forEach(members::add);
        return members;
    }

    private static Set<String> ignoredProperties(List<? extends AnnotatedElement> elements) {
        return annotations(elements, JsonIgnoreProperties.class)
                .flatMap(listed -> Arrays.stream(listed.value()))
                .collect(Collectors.toSet());
    }

    private static <A extends Annotation> Stream<A> annotations(
            List<? extends AnnotatedElement> elements, Class<A> type) {
        return elements.stream().map(element -> element.getAnnotation(type)).filter(Objects::nonNull);
    }
}
