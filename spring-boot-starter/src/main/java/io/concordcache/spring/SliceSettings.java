package io.concordcache.spring;

import io.concordcache.raft.config.ConcordSettings;
import io.concordcache.raft.config.SettingsLoader;
import java.util.Properties;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/** Reads the settings of a test slice's store. Like the slice's database, that store is private and in memory. */
final class SliceSettings {
    /** Keeps only the settings of caches, because the others may name hosts and files that exist only in production. */
    ConcordSettings read(ConcordProperties properties, ClassLoader loader, Consumer<Properties> change) {
        LoggerFactory.getLogger(SliceSettings.class)
                .info(
                        "This test slice has a private store; for the configured one, add @ImportAutoConfiguration(ConcordAutoConfiguration.class)");
        ConcordSettings configured = properties.settings(
                loader, change.andThen(found -> found.keySet().removeIf(key -> !concernsCaches(key.toString()))));
        return new ConcordSettings(
                SettingsLoader.defaults().node(),
                configured.caches(),
                configured.serializationAllow(),
                configured.serializationFilter(),
                configured.singleNodeFilter(),
                configured.maxDepth(),
                configured.effective(),
                configured.application());
    }

    private static boolean concernsCaches(String key) {
        return key.startsWith("concord.caches.") || key.startsWith("concord.serialization.");
    }
}
