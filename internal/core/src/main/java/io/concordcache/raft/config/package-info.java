/**
 * Parses the configuration from a file, a URI, the environment, system properties and {@code Properties} into the
 * immutable {@link io.concordcache.raft.config.ConcordSettings}.
 *
 * <p>{@link io.concordcache.raft.config.SettingsLoader} is the entry point. Every setting is one entry of
 * {@code SettingTable}, from which parsing, ranges, error messages, the printed configuration and
 * {@code docs/settings.md} derive. An unknown key, a repeated key or a value out of range causes a
 * {@link io.concordcache.raft.config.ConfigurationException} that names its origin.
 *
 * <p>JCache and Hibernate both take their settings from here, so a URI means the same to both. Only {@code ConfigFile}
 * uses SnakeYAML Engine. Nothing here starts a node or uses Ratis.
 *
 * <p>Only {@code ConfigurationException} is API. The rest is internal: not part of the public API.
 */
@NullMarked
package io.concordcache.raft.config;

import org.jspecify.annotations.NullMarked;
