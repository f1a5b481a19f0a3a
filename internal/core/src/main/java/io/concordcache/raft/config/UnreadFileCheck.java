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
    private static final String SPRING_BOOT = "org/springframework/boot/SpringApplication.class";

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

    /** Call it for a node that has only default settings. */
    static void warn(ClassLoader loader) {
        NAMES.forEach(name -> warnOfOwnFile(loader, name));
        URL springBoot = loader.getResource(SPRING_BOOT);
        if (springBoot != null && !MicroProfileConfig.isSpring(loader) && HANDLED.add(springBoot.toString())) {
            LOG.warn(
                    "This node runs alone with the default settings. Spring Boot properties such as concord.servers have no effect,"
                            + " because only Concord's starter reads them. Add the dependency io.concordcache:concord-spring-boot-starter");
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
