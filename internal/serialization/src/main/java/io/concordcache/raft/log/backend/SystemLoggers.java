package io.concordcache.raft.log.backend;

/**
 * Creates loggers for the modules that also run without SLF4J on the class path, such as the annotations with another JCache provider. Like
 * {@link Loggers}, they use SLF4J if it has a provider. Thread-safe.
 */
public final class SystemLoggers {
    private static final boolean HAS_SLF4J = hasSlf4j();

    private SystemLoggers() {}

    public static System.Logger of(Class<?> writer) {
        return HAS_SLF4J ? Slf4jSystemLogger.of(writer.getName()) : System.getLogger(writer.getName());
    }

    private static boolean hasSlf4j() {
        try {
            Class.forName("org.slf4j.LoggerFactory", false, SystemLoggers.class.getClassLoader());
            return true;
        } catch (ClassNotFoundException | LinkageError e) {
            return false;
        }
    }
}
