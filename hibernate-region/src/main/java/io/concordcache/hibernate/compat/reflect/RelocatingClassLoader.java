package io.concordcache.hibernate.compat.reflect;

import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Loads the package {@code compat.tree} with the names that Hibernate 8 has given to the types of its SQL syntax tree. Their members are
 * those of earlier versions, so one typed analysis serves all. Thread-safe.
 */
public final class RelocatingClassLoader extends ClassLoader {
    private static final String PACKAGE = "io/concordcache/hibernate/compat/tree/";
    static final String ENTRY_POINT = PACKAGE + "TreeAnalyzer";

    private static final boolean IS_NEEDED =
            Members.find("org.hibernate.sql.ast.spi.SqlAstNode#accept/1").isPresent();

    /** The old and the new beginnings of names below {@code org/hibernate}. No key is the beginning of another, or of a value. */
    private static final Map<String, String> MOVES = Map.of(
            "persister/internal/SqlFragmentPredicate", "sql/ast/spi/query/predicate/SqlFragmentPredicate",
            "sql/ast/SqlAstJoinType", "sql/ast/spi/query/from/SqlAstJoinType",
            "sql/ast/SqlAstWalker", "sql/ast/spi/SqlAstWalker",
            "sql/ast/spi/SqlSelection", "sql/ast/spi/query/select/SqlSelection",
            "sql/ast/tree/SqlAstNode", "sql/ast/spi/SqlAstNode",
            "sql/ast/tree/expression/", "sql/ast/spi/query/expression/",
            "sql/ast/tree/from/", "sql/ast/spi/query/from/",
            "sql/ast/tree/predicate/", "sql/ast/spi/query/predicate/",
            "sql/ast/tree/select/", "sql/ast/spi/query/select/");

    private RelocatingClassLoader(ClassLoader parent) {
        super(parent);
    }

    /** Instantiates the package's entry point. Before Hibernate 8, its classes are loaded like all others. */
    public static Object newTreeAnalyzer() {
        ClassLoader own = RelocatingClassLoader.class.getClassLoader();
        try {
            return Class.forName(ENTRY_POINT.replace('/', '.'), true, IS_NEEDED ? new RelocatingClassLoader(own) : own)
                    .getConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot load " + ENTRY_POINT, e);
        }
    }

    /**
     * Returns a class file of this module as the JVM gets it, or null if the module's class loader does not expose it.
     *
     * @param name in the JVM's notation
     */
    static byte @Nullable [] classFile(String name) throws IOException {
        try (InputStream file = RelocatingClassLoader.class.getResourceAsStream("/" + name + ".class")) {
            if (file == null) {
                return null;
            }
            byte[] compiled = file.readAllBytes();
            return IS_NEEDED && name.startsWith(PACKAGE)
                    ? ConstantPool.replaceTexts(compiled, RelocatingClassLoader::relocate)
                    : compiled;
        }
    }

    private static String relocate(String text) {
        String result = text;
        for (Map.Entry<String, String> move : MOVES.entrySet()) {
            result = result.replace("org/hibernate/" + move.getKey(), "org/hibernate/" + move.getValue());
        }
        return result;
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.replace('.', '/').startsWith(PACKAGE)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> known = findLoadedClass(name);
            return known == null ? findClass(name) : known;
        }
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        try {
            byte[] file = name.replace('.', '/').startsWith(PACKAGE) ? classFile(name.replace('.', '/')) : null;
            if (file == null) {
                throw new ClassNotFoundException(name);
            }
            return defineClass(name, file, 0, file.length, RelocatingClassLoader.class.getProtectionDomain());
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }
}
