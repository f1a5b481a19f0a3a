package io.concordcache.hibernate.compat.reflect;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Resolves all classes, methods and fields of Hibernate to which this module's class files refer. The JVM resolves each on first use, which may be in a
 * commit.
 */
public final class LinkageCheck {
    private static final String MODULE = "io/concordcache/hibernate/";
    private static final String HIBERNATE = "org/hibernate/";

    /** All other classes are reachable from these, or from the analyzer of syntax trees. */
    private static final List<String> ENTRY_POINTS =
            List.of("ConcordIntegrator", "RegionFactorySelector", "OutboxMapping", "SqlChanges");

    private final Set<String> visited = new HashSet<>();
    private final Set<String> missing = new TreeSet<>();

    private LinkageCheck() {}

    /** Returns the names of what is missing. Skips class files that the class loader does not expose. */
    public static Set<String> missing() {
        LinkageCheck check = new LinkageCheck();
        ENTRY_POINTS.forEach(name -> check.visit(new ConstantPool.Reference(MODULE + name, "", "")));
        check.visit(new ConstantPool.Reference(RelocatingClassLoader.ENTRY_POINT, "", ""));
        return check.missing;
    }

    private void visit(ConstantPool.Reference reference) {
        String owner = reference.owner();
        if (owner.startsWith(MODULE) && visited.add(owner)) {
            try {
                byte[] file = RelocatingClassLoader.classFile(owner);
                if (file != null) {
                    ConstantPool.references(file).forEach(this::visit);
                }
            } catch (IOException e) {
                throw new UncheckedIOException("cannot read the class file of " + owner, e);
            }
        } else if (owner.startsWith(HIBERNATE) && visited.add(owner + reference.name() + reference.descriptor())) {
            String className = owner.replace('/', '.');
            try {
                Class<?> type = Members.load(className);
                if (!reference.name().isEmpty() && !has(type, reference)) {
                    missing.add(className + "#" + reference.name());
                }
            } catch (ClassNotFoundException | LinkageError e) {
                missing.add(className);
            }
        }
    }

    /** Unlike reflection, a lookup does not load the types of the other members, which may be in optional libraries. */
    private static boolean has(Class<?> type, ConstantPool.Reference member) {
        boolean isMethod = member.descriptor().startsWith("(");
        try {
            MethodType signature = MethodType.fromMethodDescriptorString(
                    (isMethod ? "" : "()") + member.descriptor(), LinkageCheck.class.getClassLoader());
            MethodHandles.Lookup lookup = MethodHandles.lookup();
            if (!isMethod) {
                lookup.findGetter(type, member.name(), signature.returnType());
            } else if (member.name().equals("<init>")) {
                var _ = type.getDeclaredConstructor(signature.parameterArray());
            } else {
                lookup.findStatic(type, member.name(), signature);
            }
            return true;
        } catch (IllegalAccessException e) {
            return true; // it exists, as the other of static and instance member
        } catch (NoSuchMethodException | NoSuchFieldException | TypeNotPresentException e) {
            return false;
        }
    }
}
