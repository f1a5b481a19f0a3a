package io.concordcache.annotations;

/** The optional libraries that this module can load. */
final class OptionalLibraries {
    static final boolean HAS_MUTINY = isPresent("io.smallrye.mutiny.Uni");
    static final boolean HAS_VERTX = isPresent("io.vertx.core.Context");

    private OptionalLibraries() {}

    private static boolean isPresent(String name) {
        try {
            Class.forName(name, false, OptionalLibraries.class.getClassLoader());
            return true;
        } catch (ClassNotFoundException e) {
            return false;
        }
    }
}
