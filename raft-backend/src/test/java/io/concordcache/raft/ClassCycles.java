package io.concordcache.raft;

import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import java.util.HashMap;
import java.util.Map;

/**
 * The rule against cycles between classes, for the {@code ArchitectureTest} of every module. A top-level class forms one unit with its
 * nested classes, and a sealed type forms one with its subtypes.
 */
public final class ClassCycles implements SliceAssignment {
    private final String root;

    /** The first member of each class's exceptional group. */
    private final Map<String, String> groups = new HashMap<>();

    private ClassCycles(String root) {
        this.root = root + ".";
    }

    /** Covers this package and its subpackages. */
    public static ClassCycles in(String root) {
        return new ClassCycles(root);
    }

    /**
     * Lets these classes depend on each other. No other class may join their cycle.
     *
     * @param subpackage relative to the root; empty for the root itself
     */
    public ClassCycles except(String subpackage, String... simpleNames) {
        String prefix = subpackage.isEmpty() ? root : root + subpackage + ".";
        for (String name : simpleNames) {
            groups.put(prefix + name, prefix + simpleNames[0]);
        }
        return this;
    }

    public ArchRule areForbidden() {
        return slices().assignedFrom(this).should().beFreeOfCycles();
    }

    @Override
    public SliceIdentifier getIdentifierOf(JavaClass type) {
        if (!type.getBaseComponentType().getName().startsWith(root)) {
            return SliceIdentifier.ignore();
        }
        String unit = unitOf(type.getBaseComponentType()).getName();
        return SliceIdentifier.of(groups.getOrDefault(unit, unit));
    }

    private JavaClass unitOf(JavaClass type) {
        return type.getEnclosingClass()
                .or(() -> type.getRawSuperclass().filter(this::isSealedHere))
                .or(() -> type.getRawInterfaces().stream()
                        .filter(this::isSealedHere)
                        .findFirst())
                .map(this::unitOf)
                .orElse(type);
    }

    private boolean isSealedHere(JavaClass type) {
        return type.getName().startsWith(root) && type.isSealed();
    }

    @Override
    public String getDescription() {
        return "top-level classes";
    }
}
