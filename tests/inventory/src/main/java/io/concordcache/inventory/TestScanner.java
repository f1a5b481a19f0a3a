package io.concordcache.inventory;

import com.tngtech.archunit.core.domain.JavaAnnotation;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the tests in compiled classes. Unlike JUnit's discovery it also finds those that cannot run, such as a private
 * method, an inner class without {@code @Nested}, or a contract without a subclass.
 */
final class TestScanner {
    /** The simple names of the annotations of JUnit, jqwik and ArchUnit that declare a test. */
    private static final Set<String> TEST_ANNOTATIONS = Set.of(
            "Test",
            "ParameterizedTest",
            "RepeatedTest",
            "TestFactory",
            "TestTemplate",
            "Property",
            "Example",
            "ArchTest");

    private static final Set<String> TAG_ANNOTATIONS = Set.of("Tag", "ArchTag");

    private final Map<JavaClass, List<JavaClass>> innerClasses;

    TestScanner(JavaClasses classes) {
        innerClasses = classes.stream()
                .filter(JavaClass::isInnerClass)
                .collect(Collectors.groupingBy(type -> type.getEnclosingClass().orElseThrow()));
    }

    /** Returns the tests of this class and its inner classes; none if it is itself an inner class or a base class. */
    Map<TestId, Tier> scan(JavaClass suite) {
        Map<TestId, Tier> tests = new HashMap<>();
        if (!suite.isInnerClass()) {
            collect(suite, suite, Set.of(), new HashSet<>(), tests);
        }
        return tests;
    }

    private void collect(
            JavaClass suite, JavaClass type, Set<String> outerTags, Set<JavaClass> visited, Map<TestId, Tier> tests) {
        if (isBaseClass(type) || !visited.add(type)) {
            return;
        }
        List<JavaClass> hierarchy = Stream.concat(
                        type.getClassHierarchy().stream(), type.getAllRawInterfaces().stream())
                .toList();
        Set<String> classTags = new HashSet<>(outerTags);
        hierarchy.forEach(owner -> classTags.addAll(tags(owner.getAnnotations())));
        // Surefire reports the tests of an inherited inner class under the subclass.
        String reportedType = type.getName().startsWith(suite.getName() + "$") ? type.getName() : suite.getName();
        Set<String> signatures = new HashSet<>();
        for (JavaClass owner : hierarchy) {
            for (JavaMember member : owner.getMembers()) {
                boolean isOverridden = !signatures.add(member.getName() + member.getDescriptor());
                if (!isOverridden && isTest(member)) {
                    Set<String> tags = tags(member.getAnnotations());
                    tags.addAll(classTags);
                    tests.put(new TestId(reportedType, member.getName()), Tier.ofTags(tags));
                }
            }
            innerClasses
                    .getOrDefault(owner, List.of())
                    .forEach(inner -> collect(suite, inner, classTags, visited, tests));
        }
    }

    private static boolean isBaseClass(JavaClass type) {
        return type.getModifiers().contains(JavaModifier.ABSTRACT)
                && !type.getSubclasses().isEmpty();
    }

    private static boolean isTest(JavaMember member) {
        return member.getAnnotations().stream()
                .anyMatch(annotation ->
                        TEST_ANNOTATIONS.contains(annotation.getRawType().getSimpleName()));
    }

    private static Set<String> tags(Collection<? extends JavaAnnotation<?>> annotations) {
        Set<String> tags = new HashSet<>();
        for (JavaAnnotation<?> annotation : annotations) {
            Object value = annotation.getProperties().get("value");
            if (value instanceof JavaAnnotation<?>[] repeated) {
                tags.addAll(tags(Arrays.asList(repeated)));
            } else if (value instanceof String tag
                    && TAG_ANNOTATIONS.contains(annotation.getRawType().getSimpleName())) {
                tags.add(tag);
            }
        }
        return tags;
    }
}
