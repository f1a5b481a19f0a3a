package io.concordcache.spring;

import java.util.Arrays;
import java.util.List;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.util.ClassUtils;

/** Creates application contexts with the auto-configurations that a test names. */
public final class Boot {
    private static final ClassLoader LOADER = Boot.class.getClassLoader();

    private Boot() {}

    /** Whether the tests run in Spring Boot 4. */
    public static boolean is4() {
        return ClassUtils.isPresent("org.springframework.boot.health.contributor.Health", LOADER);
    }

    /** Includes the starter, Spring Boot's cache support, and the given simple class names. */
    public static ApplicationContextRunner with(String... names) {
        return new ApplicationContextRunner().withConfiguration(autoConfigurations(names));
    }

    /** The auto-configurations of {@link #with}, for a context that outlives one test. */
    public static AutoConfigurations autoConfigurations(String... names) {
        List<String> wanted = Arrays.asList(names);
        Class<?>[] found = ImportCandidates.load(AutoConfiguration.class, LOADER).getCandidates().stream()
                .filter(each -> each.startsWith("io.concordcache.")
                        || each.endsWith(".CacheAutoConfiguration")
                        || wanted.contains(ClassUtils.getShortName(each)))
                .map(each -> ClassUtils.resolveClassName(each, LOADER))
                .toArray(Class<?>[]::new);
        return AutoConfigurations.of(found);
    }
}
