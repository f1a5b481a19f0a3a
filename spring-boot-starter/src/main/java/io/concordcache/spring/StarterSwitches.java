package io.concordcache.spring;

import io.concordcache.raft.config.ConfigurationException;
import io.concordcache.raft.text.Switches;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.util.ClassUtils;

/** Reads the starter's switches. Spring Boot's own conditions would take {@code on}, {@code yes} or a typo for false. */
final class StarterSwitches {
    private static final String STARTER = "concord.enabled";
    private static final String HIBERNATE = "concord.hibernate.enabled";
    private static final String AUTOMATIC = "concord.hibernate.automatic";
    private static final String JCACHE_SETTINGS = "org.hibernate.cache.jcache.ConfigSettings";

    private StarterSwitches() {}

    /** An empty value disables the starter, as in Spring Boot's conditions. */
    static boolean isEnabled(Environment environment) {
        return !environment.containsProperty(STARTER) || Boolean.TRUE.equals(read(environment, STARTER));
    }

    /** Automatic caching implies the second-level cache, unless that is switched off. */
    static boolean enablesHibernate(Environment environment) {
        Boolean isEnabled = read(environment, HIBERNATE);
        return Boolean.TRUE.equals(isEnabled != null ? isEnabled : read(environment, AUTOMATIC));
    }

    /** Returns the name of the switch that keeps the starter from configuring Hibernate, or null. */
    static @Nullable String disablingHibernate(Environment environment) {
        if (!isEnabled(environment)) {
            return STARTER;
        }
        return Boolean.FALSE.equals(read(environment, HIBERNATE)) ? HIBERNATE : null;
    }

    /** Returns whether the properties make Concord a second-level cache: by the switch, by its name, or in place of {@code hibernate-jcache}. */
    static boolean selectsHibernateCache(Environment environment, @Nullable ClassLoader loader) {
        Map<String, Object> jpa = Map.copyOf(HibernateStoreProperties.ofJpa(environment));
        String factory =
                String.valueOf(jpa.get(HibernateStoreProperties.FACTORY)).toLowerCase(Locale.ROOT);
        boolean mayReplaceJCache = ClassUtils.isPresent(JCACHE_SETTINGS, loader)
                && environment instanceof ConfigurableEnvironment all
                && new ConcordProperties(all).namesCluster();
        return enablesHibernate(environment)
                || Boolean.TRUE.equals(
                        Switches.tryParse(String.valueOf(jpa.get(HibernateStoreProperties.PREFIX + "automatic"))))
                || factory.contains("concord")
                || HibernateStoreProperties.namesStore(jpa)
                || environment.containsProperty("concord.hibernate.uri")
                || mayReplaceJCache;
    }

    private static @Nullable Boolean read(Environment environment, String name) {
        String text = environment.getProperty(name, "").strip();
        if (text.equals("0") || text.equals("1")) { // as in Spring's own properties
            return text.equals("1");
        }
        Boolean value = Switches.tryParse(text);
        if (value == null && !text.isEmpty()) {
            throw new ConfigurationException(name + " = '" + text + "' is not an allowed value; use true or false");
        }
        return value;
    }

    /** Matches unless {@code concord.enabled} is off. */
    static final class OnEnabled extends SpringBootCondition {
        @Override
        public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
            boolean isOn = isEnabled(context.getEnvironment());
            return new ConditionOutcome(isOn, STARTER + " is " + isOn);
        }
    }

    /** Matches unless the starter must leave Hibernate alone. Code may select Concord although no property does. */
    static final class OnHibernateCache extends SpringBootCondition {
        @Override
        public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
            Environment environment = context.getEnvironment();
            boolean isOn = disablingHibernate(environment) == null
                    || selectsHibernateCache(environment, context.getClassLoader());
            return new ConditionOutcome(isOn, "Concord as the second-level cache is " + (isOn ? "possible" : "off"));
        }
    }

    /** Matches if {@code concord.hibernate.enabled} is on, or implied. */
    static final class OnHibernateEnabled extends SpringBootCondition {
        @Override
        public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
            boolean isOn = enablesHibernate(context.getEnvironment());
            return new ConditionOutcome(isOn, HIBERNATE + " is " + isOn);
        }
    }
}
