package io.concordcache.raft.log.ratis;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.logging.Logger;
import org.slf4j.ILoggerFactory;
import org.slf4j.LoggerFactory;

/**
 * Reads and sets logger levels in one logging library. Libraries other than the JDK's are accessed by reflection,
 * because the application chooses one and none is a dependency.
 */
interface LogLevelAdapter {
    /** The threshold to set. */
    enum Level {
        ERROR,
        OFF
    }

    /** Whether the logger has a level of its own; never called for the root logger. */
    boolean isSet(String logger) throws ReflectiveOperationException;

    /** Sets the level, unless the logger is already quieter. */
    void quieten(String logger, Level level) throws ReflectiveOperationException;

    /** Returns the adapters for the library behind SLF4J, and for the JDK's, which gRPC logs to. */
    static List<LogLevelAdapter> inUse() {
        ILoggerFactory behind = LoggerFactory.getILoggerFactory();
        return switch (behind.getClass().getName()) {
            case "ch.qos.logback.classic.LoggerContext" -> List.of(Jdk.LEVELS, new Logback());
            case "org.apache.logging.slf4j.Log4jLoggerFactory" ->
                List.of(Jdk.LEVELS, new Log4j(behind.getClass().getClassLoader()));
            case "org.slf4j.simple.SimpleLoggerFactory" -> List.of(Jdk.LEVELS, new Simple());
            default -> List.of(Jdk.LEVELS);
        };
    }

    /** {@code java.util.logging}, and its replacement in WildFly and Quarkus. */
    final class Jdk implements LogLevelAdapter {
        static final Jdk LEVELS = new Jdk();
        /** The JDK holds loggers weakly, and would lose their levels. */
        private final Map<String, Logger> held = new ConcurrentHashMap<>();

        @Override
        public boolean isSet(String logger) {
            return Logger.getLogger(logger).getLevel() != null;
        }

        @Override
        public void quieten(String logger, Level level) {
            Logger quiet = Logger.getLogger(logger);
            if (quiet.isLoggable(java.util.logging.Level.SEVERE)) {
                held.put(logger, quiet);
                quiet.setLevel(level == Level.OFF ? java.util.logging.Level.OFF : java.util.logging.Level.SEVERE);
            }
        }
    }

    /** Logback. */
    final class Logback implements LogLevelAdapter {
        @Override
        public boolean isSet(String logger) throws ReflectiveOperationException {
            org.slf4j.Logger known = LoggerFactory.getLogger(logger);
            return known.getClass().getMethod("getLevel").invoke(known) != null;
        }

        @Override
        public void quieten(String logger, Level level) throws ReflectiveOperationException {
            org.slf4j.Logger quiet = LoggerFactory.getLogger(logger);
            if (quiet.isErrorEnabled()) {
                Class<?> levels = quiet.getClass().getMethod("getLevel").getReturnType();
                Object named = levels.getMethod("toLevel", String.class).invoke(null, level.name());
                quiet.getClass().getMethod("setLevel", levels).invoke(quiet, named);
            }
        }
    }

    /** Log4j 2, if log4j-core is its implementation. */
    final class Log4j implements LogLevelAdapter {
        private final ClassLoader loader;

        Log4j(ClassLoader loader) {
            this.loader = loader;
        }

        private Class<?> type(String name) throws ClassNotFoundException {
            return Class.forName("org.apache.logging.log4j." + name, true, loader);
        }

        @Override
        public boolean isSet(String logger) throws ReflectiveOperationException {
            Object context =
                    type("LogManager").getMethod("getContext", boolean.class).invoke(null, false);
            Object configuration =
                    type("core.LoggerContext").getMethod("getConfiguration").invoke(context);
            Method loggers = type("core.config.Configuration").getMethod("getLoggers");
            return ((Map<?, ?>) loggers.invoke(configuration)).containsKey(logger);
        }

        @Override
        public void quieten(String logger, Level level) throws ReflectiveOperationException {
            if (LoggerFactory.getLogger(logger).isErrorEnabled()) {
                Class<?> levels = type("Level");
                Object named = levels.getField(level.name()).get(null);
                type("core.config.Configurator")
                        .getMethod("setLevel", String.class, levels)
                        .invoke(null, logger, named);
            }
        }
    }

    /** slf4j-simple, whose loggers read their level once, when they are created. */
    final class Simple implements LogLevelAdapter {
        private static final String PREFIX = "org.slf4j.simpleLogger.log.";

        private final Properties file = new Properties();

        Simple() {
            try (InputStream settings = ClassLoader.getSystemResourceAsStream("simplelogger.properties")) {
                if (settings != null) {
                    file.load(settings);
                }
            } catch (IOException e) {
                file.clear(); // slf4j-simple cannot read it either
            }
        }

        @Override
        public boolean isSet(String logger) {
            return System.getProperty(PREFIX + logger, file.getProperty(PREFIX + logger)) != null;
        }

        @Override
        public void quieten(String logger, Level level) {
            System.setProperty(PREFIX + logger, level.name());
        }
    }
}
