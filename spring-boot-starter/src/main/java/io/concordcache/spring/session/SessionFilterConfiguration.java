package io.concordcache.spring.session;

import jakarta.servlet.DispatcherType;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.web.server.Cookie;
import org.springframework.boot.web.servlet.DelegatingFilterProxyRegistrationBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.session.web.http.CookieSerializer;
import org.springframework.session.web.http.DefaultCookieSerializer;
import org.springframework.session.web.http.HttpSessionIdResolver;
import org.springframework.session.web.http.SessionRepositoryFilter;

/**
 * Configures the session filter and cookie from Spring Boot's properties. Spring Boot 4 does this in the optional
 * module {@code spring-boot-session}; with that module, and in Spring Boot 3, this class backs off.
 */
@Configuration(proxyBeanMethods = false)
@ConditionalOnMissingClass({
    "org.springframework.boot.autoconfigure.session.SessionAutoConfiguration",
    "org.springframework.boot.session.autoconfigure.SessionAutoConfiguration"
})
class SessionFilterConfiguration {
    /** {@code SpringSessionRememberMeServices.REMEMBER_ME_LOGIN_ATTR}, whose class needs Spring Security. */
    private static final String REMEMBER_ME = "org.springframework.session.security.web.authentication"
            + ".SpringSessionRememberMeServicesREMEMBER_ME_LOGIN_ATTR";

    @Bean
    DelegatingFilterProxyRegistrationBean sessionRepositoryFilterRegistration(Environment environment) {
        Binder properties = Binder.get(environment);
        DelegatingFilterProxyRegistrationBean filter =
                new DelegatingFilterProxyRegistrationBean("springSessionRepositoryFilter");
        Set<DispatcherType> types = properties
                .bind("spring.session.servlet.filter-dispatcher-types", Bindable.setOf(DispatcherType.class))
                .orElse(EnumSet.of(DispatcherType.ASYNC, DispatcherType.ERROR, DispatcherType.REQUEST));
        filter.setDispatcherTypes(EnumSet.copyOf(types));
        filter.setOrder(properties
                .bind("spring.session.servlet.filter-order", Integer.class)
                .orElse(SessionRepositoryFilter.DEFAULT_ORDER));
        return filter;
    }

    @Bean
    @ConditionalOnMissingBean({CookieSerializer.class, HttpSessionIdResolver.class})
    DefaultCookieSerializer cookieSerializer(Environment environment) {
        Cookie cookie = Binder.get(environment).bindOrCreate("server.servlet.session.cookie", Cookie.class);
        DefaultCookieSerializer serializer = new DefaultCookieSerializer();
        set(cookie.getName(), serializer::setCookieName);
        set(cookie.getDomain(), serializer::setDomainName);
        set(cookie.getPath(), serializer::setCookiePath);
        set(cookie.getHttpOnly(), serializer::setUseHttpOnlyCookie);
        set(cookie.getSecure(), serializer::setUseSecureCookie);
        set(cookie.getMaxAge(), age -> serializer.setCookieMaxAge((int) age.toSeconds()));
        set(cookie.getSameSite(), site -> serializer.setSameSite(site.attributeValue()));
        set(cookie.getPartitioned(), serializer::setPartitioned);
        serializer.setRememberMeRequestAttribute(REMEMBER_ME);
        return serializer;
    }

    private static <T> void set(@Nullable T value, Consumer<T> to) {
        if (value != null) {
            to.accept(value);
        }
    }
}
