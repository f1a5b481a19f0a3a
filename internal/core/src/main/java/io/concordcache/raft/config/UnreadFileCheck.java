package io.concordcache.raft.config;

import java.net.URL;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns of an application's files whose settings the default URI does not read, so that each instance would cache alone. Each warning appears
 * once. Thread-safe.
 */
final class UnreadFileCheck {
    private static final Logger LOG = LoggerFactory.getLogger(UnreadFileCheck.class);
    private static final List<String> NAMES = List.of("concord.yaml", "concord.yml");

    /** The files that need no warning, because they have had one, or because some URI has named them. */
    private static final Set<String> HANDLED = ConcurrentHashMap.newKeySet();

    private UnreadFileCheck() {}

    /** Notes that a URI names a file. The application then evidently knows how to read its own. */
    static void onFileNamed(ClassLoader loader) {
        for (String name : NAMES) {
            URL file = loader.getResource(name);
            if (file != null) {
                HANDLED.add(file.toString());
            }
        }
    }

    /** @param given the keys that other sources have set */
    static void warn(ClassLoader loader, Set<String> given) {
        if (given.isEmpty()) {
            NAMES.forEach(name -> warnOfOwnFile(loader, name));
        }
        if (SpringBootFiles.lacksStarter(loader)) {
            SpringBootFiles.keys(loader).forEach((file, keys) -> {
                List<String> ignored = keys.stream()
                        .filter(key -> SettingTable.find(key) != null && !given.contains(key))
                        .map(key -> MessageText.shorten(SettingTable.PROPERTY_PREFIX + key))
                        .toList();
                if (!ignored.isEmpty() && HANDLED.add(file)) {
                    LOG.warn(
                            "{} sets {}, which has no effect, because only Concord's starter reads Spring Boot's properties. Add the dependency"
                                    + " io.concordcache:concord-spring-boot-starter",
                            file,
                            String.join(", ", ignored));
                }
            });
        }
    }

    private static void warnOfOwnFile(ClassLoader loader, String name) {
        URL file = loader.getResource(name);
        if (file != null && HANDLED.add(file.toString())) {
            LOG.warn(
                    "This node runs alone with the default settings, and does not read {}. To read it, use the URI concord:classpath:{}."
                            + " For Hibernate, set hibernate.cache.concord.uri=concord:classpath:{}; in Spring Boot, set"
                            + " spring.cache.jcache.config=classpath:{}",
                    file,
                    name,
                    name,
                    name);
        }
    }
}
