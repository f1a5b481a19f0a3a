package io.concordcache.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.spring.contract.StarterWarnings;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import org.hibernate.boot.registry.BootstrapServiceRegistryBuilder;
import org.hibernate.cfg.Configuration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.core.OverridingClassLoader;

/** Starts the second-level cache beside copies of Spring in which one name has changed. */
@Tag("each-version")
class HibernateSpringCouplingTest {
    private static final ClassLoader LOADER = HibernateSpringCouplingTest.class.getClassLoader();

    private static ClassLoader springWithout(String name) {
        return new OverridingClassLoader(LOADER) {
            @Override
            protected boolean isEligibleForOverriding(String className) {
                return className.startsWith("org.springframework.");
            }

            @Override
            protected byte[] transformIfNecessary(String className, byte[] bytes) {
                return new String(bytes, StandardCharsets.ISO_8859_1)
                        .replace(name, "X" + name.substring(1))
                        .getBytes(StandardCharsets.ISO_8859_1);
            }
        };
    }

    private static List<String> warningsAtStartup(ClassLoader spring) {
        try (StarterWarnings warnings = new StarterWarnings("io.concordcache.hibernate.compat")) {
            new Configuration(new BootstrapServiceRegistryBuilder()
                            .applyClassLoader(spring)
                            .build())
                    .setProperty("hibernate.connection.url", "jdbc:h2:mem:" + UUID.randomUUID())
                    .setProperty("hibernate.cache.region.factory_class", "concord")
                    .buildSessionFactory()
                    .close();
            return warnings.messages();
        }
    }

    @Test
    void aSupportedSpringHasAllMembers() {
        assertThat(warningsAtStartup(LOADER)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "getCurrentTransactionIsolationLevel",
                "currentConnection",
                "determineCurrentLookupKey",
                "resetSessionState",
                "doCleanupAfterCompletion"
            })
    void aMissingMemberCausesOneWarning(String name) {
        assertThat(warningsAtStartup(springWithout(name)))
                .singleElement()
                .asString()
                .contains("#" + name);
    }
}
