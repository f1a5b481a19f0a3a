package io.concordcache.raft.config;

/** Lets this module use libraries that its descriptor cannot require, because their module names depend on their versions. */
final class LibraryModules {
    private LibraryModules() {}

    /** Reads the module of this class, which may be on the class path. Does nothing if the class is missing. */
    static void read(String className) {
        Module own = LibraryModules.class.getModule();
        if (own.isNamed()) {
            try {
                own.addReads(
                        Class.forName(className, false, own.getClassLoader()).getModule());
            } catch (ClassNotFoundException ignored) {
                // The code that uses the library handles its absence.
            }
        }
    }
}
