package io.concordcache.raft.config;

/**
 * Thrown if a configuration is invalid. The message names the setting, its value, its origin, the allowed values and
 * the remedy. Nothing has been started when it is thrown.
 */
public final class ConfigurationException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public ConfigurationException(String message) {
        super(message);
    }

    public ConfigurationException(String message, Throwable cause) {
        super(message, cause);
    }
}
