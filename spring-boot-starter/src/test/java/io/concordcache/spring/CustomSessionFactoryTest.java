package io.concordcache.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.spring.HibernateTest.Country;
import io.concordcache.spring.contract.StarterWarnings;
import jakarta.persistence.EntityManagerFactory;
import java.util.Properties;
import java.util.UUID;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.Configuration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;

/** Session factories that the application builds itself, without Spring Boot's customizers. */
@Timeout(120)
@Tag("each-version")
@Tag("slow")
class CustomSessionFactoryTest {
    private final ApplicationContextRunner enabled = Boot.with().withPropertyValues("concord.hibernate.enabled=true");

    private static Properties properties() {
        Properties properties = new Properties();
        properties.put("hibernate.connection.url", "jdbc:h2:mem:" + UUID.randomUUID());
        properties.put("hibernate.hbm2ddl.auto", "update");
        properties.put("hibernate.generate_statistics", "true");
        return properties;
    }

    private static SessionFactory nativeFactory() {
        return new Configuration()
                .addProperties(properties())
                .addAnnotatedClass(Country.class)
                .buildSessionFactory();
    }

    private static LocalContainerEntityManagerFactoryBean jpaFactory() {
        LocalContainerEntityManagerFactoryBean bean = new LocalContainerEntityManagerFactoryBean();
        bean.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
        bean.setManagedTypes(PersistenceManagedTypes.of(Country.class.getName()));
        bean.setJpaProperties(properties());
        return bean;
    }

    private static long hits(EntityManagerFactory factory) {
        return HibernateTest.readTwice(factory).getSecondLevelCacheHitCount();
    }

    private static void assertCachedIn(ApplicationContext context, EntityManagerFactory factory) {
        assertThat(hits(factory)).isEqualTo(1);
        assertThat(context.getBean(ConcordCacheManager.class).store().caches())
                .anyMatch(cache -> cache.definition().name().contains(Country.class.getName()));
    }

    @Test
    void aFactoryBeanUsesTheApplicationsStore() {
        enabled.withPropertyValues("concord.cluster.name=custom-factory")
                .withBean(LocalContainerEntityManagerFactoryBean.class, CustomSessionFactoryTest::jpaFactory)
                .run(context -> assertCachedIn(context, context.getBean(EntityManagerFactory.class)));
    }

    @Test
    void aFactoryThatIsBuiltAfterStartupUsesTheApplicationsStore() {
        enabled.run(context -> {
            try (SessionFactory factory = nativeFactory()) {
                assertCachedIn(context, factory);
            }
        });
    }

    @Test
    void anotherApplicationInTheJvmIsNotAffected() {
        enabled.run(first -> Boot.with()
                .withInitializer(new HibernateContexts())
                .withPropertyValues("concord.enabled=false")
                .withBean(SessionFactory.class, CustomSessionFactoryTest::nativeFactory)
                .run(second -> {
                    assertThat(hits(second.getBean(SessionFactory.class))).isZero();
                    try (StarterWarnings warnings = new StarterWarnings();
                            SessionFactory ofEither = nativeFactory()) {
                        assertThat(hits(ofEither)).isZero();
                        assertThat(warnings.messages())
                                .singleElement()
                                .asString()
                                .contains("hibernate.cache.concord.store");
                    }
                }));
    }
}
