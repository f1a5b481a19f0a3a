package io.concordcache.raft.log.backend;

import java.text.MessageFormat;
import java.util.ResourceBundle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.helpers.NOPLogger;

/** Adapts an SLF4J logger to the JDK's logger interface. It uses only methods that SLF4J 1.7 has too. */
final class Slf4jSystemLogger implements System.Logger {
    private final Logger logger;

    private Slf4jSystemLogger(Logger logger) {
        this.logger = logger;
    }

    static System.Logger of(String name) {
        Logger logger = Loggers.hasProvider() ? Loggers.of(name) : NOPLogger.NOP_LOGGER;
        // SLF4J 1.7 reveals only in this way that it has no provider.
        return logger instanceof NOPLogger ? System.getLogger(name) : new Slf4jSystemLogger(logger);
    }

    @Override
    public String getName() {
        return logger.getName();
    }

    @Override
    public boolean isLoggable(Level level) {
        return switch (level) {
            case ALL, TRACE -> logger.isTraceEnabled();
            case DEBUG -> logger.isDebugEnabled();
            case INFO -> logger.isInfoEnabled();
            case WARNING -> logger.isWarnEnabled();
            case ERROR -> logger.isErrorEnabled();
            case OFF -> false;
        };
    }

    @Override
    public void log(Level level, @Nullable ResourceBundle bundle, String message, @Nullable Throwable thrown) {
        switch (level) {
            case ALL, TRACE -> logger.trace(message, thrown);
            case DEBUG -> logger.debug(message, thrown);
            case INFO -> logger.info(message, thrown);
            case WARNING -> logger.warn(message, thrown);
            case ERROR -> logger.error(message, thrown);
            case OFF -> {}
        }
    }

    @Override
    public void log(Level level, @Nullable ResourceBundle bundle, String format, Object @Nullable ... arguments) {
        if (isLoggable(level)) {
            String message =
                    arguments == null || arguments.length == 0 ? format : MessageFormat.format(format, arguments);
            log(level, bundle, message, (Throwable) null);
        }
    }
}
