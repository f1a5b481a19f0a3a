package io.concordcache.raft.log.backend;

import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.SLF4JServiceProvider;

/**
 * Creates loggers that use SLF4J, or {@code java.util.logging} if the application has no SLF4J provider, so
 * that failures stay visible. Thread-safe.
 */
public final class Loggers {
    private static final String PROVIDER = "slf4j.provider";
    private static final String VERBOSITY = "slf4j.internal.verbosity";

    private Loggers() {}

    public static Logger of(Class<?> writer) {
        return of(writer.getName());
    }

    public static Logger of(String name) {
        return Provider.IS_THERE ? LoggerFactory.getLogger(name) : new JdkLogger(name);
    }

    static boolean hasProvider() {
        return Provider.IS_THERE;
    }

    /** Looks up the provider once, as SLF4J does. */
    private static final class Provider {
        static final boolean IS_THERE = find();

        private static boolean find() {
            try {
                if (System.getProperty(PROVIDER) != null
                        || ServiceLoader.load(SLF4JServiceProvider.class, LoggerFactory.class.getClassLoader())
                                .iterator()
                                .hasNext()) {
                    return true;
                }
            } catch (LinkageError | ServiceConfigurationError e) {
                return true; // SLF4J before 2.0, or a provider that cannot be loaded: leave it to SLF4J
            }
            startWithoutWarning();
            return false;
        }

        /** Suppresses SLF4J's console warning that nothing will be logged, which is untrue here. */
        private static void startWithoutWarning() {
            if (System.getProperty(VERBOSITY) != null) {
                return;
            }
            System.setProperty(VERBOSITY, "ERROR");
            try {
                var unused = LoggerFactory.getILoggerFactory();
            } finally {
                System.clearProperty(VERBOSITY);
            }
        }
    }
}
