package io.concordcache.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.raft.config.ConfigurationException;
import io.concordcache.spring.session.ConcordSession;
import io.concordcache.spring.session.ConcordSessionRepository;
import jakarta.servlet.FilterChain;
import jakarta.servlet.http.Cookie;
import jakarta.servlet.http.HttpServletRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.asm.ClassWriter;
import org.springframework.asm.Opcodes;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.assertj.AssertableWebApplicationContext;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.web.servlet.DelegatingFilterProxyRegistrationBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.session.IndexResolver;
import org.springframework.session.MapSessionRepository;
import org.springframework.session.SaveMode;
import org.springframework.session.Session;
import org.springframework.session.SessionIdGenerator;
import org.springframework.session.SessionRepository;
import org.springframework.session.config.SessionRepositoryCustomizer;
import org.springframework.session.security.web.authentication.SpringSessionRememberMeServices;
import org.springframework.session.web.http.DefaultCookieSerializer;
import org.springframework.session.web.http.SessionRepositoryFilter;
import org.springframework.util.ClassUtils;

/** Sessions of a servlet application appear with Spring Session, by Spring Boot's own properties. */
@Timeout(120)
@Tag("each-version")
@Tag("slow")
class SessionsTest {
    private static final ClassLoader LOADER = SessionsTest.class.getClassLoader();

    /** Classes of an optional Spring Boot 4 module. */
    private static final FilteredClassLoader WITHOUT_MODULE = new FilteredClassLoader(
            "org.springframework.boot.session", "org.springframework.boot.autoconfigure.session");

    private static WebApplicationContextRunner with(String... names) {
        List<String> wanted = Arrays.asList(names);
        Class<?>[] found = ImportCandidates.load(AutoConfiguration.class, LOADER).getCandidates().stream()
                .filter(each -> each.startsWith("io.concordcache.") || wanted.contains(ClassUtils.getShortName(each)))
                .map(each -> ClassUtils.resolveClassName(each, LOADER))
                .toArray(Class<?>[]::new);
        return new WebApplicationContextRunner().withConfiguration(AutoConfigurations.of(found));
    }

    private final WebApplicationContextRunner application = with("SessionAutoConfiguration");

    /** Sends a request with a cookie, or null, to this handler, and returns the cookie that was set. */
    private static @Nullable Cookie request(
            AssertableWebApplicationContext context, @Nullable Cookie cookie, Consumer<HttpServletRequest> does)
            throws Exception {
        MockHttpServletRequest request = new MockHttpServletRequest();
        if (cookie != null) {
            request.setCookies(cookie);
        }
        MockHttpServletResponse response = new MockHttpServletResponse();
        FilterChain chain = (in, out) -> does.accept((HttpServletRequest) in);
        context.getBean(SessionRepositoryFilter.class).doFilter(request, response, chain);
        return response.getCookies().length == 0 ? null : response.getCookies()[0];
    }

    private static Cookie serves(AssertableWebApplicationContext context) throws Exception {
        assertThat(context).hasNotFailed().hasSingleBean(DelegatingFilterProxyRegistrationBean.class);
        Cookie cookie = Objects.requireNonNull(
                request(context, null, request -> request.getSession().setAttribute("name", "value")));
        assertThat(request(context, cookie, request -> {
                    assertThat(request.getSession().getAttribute("name")).isEqualTo("value");
                    assertThat(request.getSession().getMaxInactiveInterval()).isEqualTo(90);
                }))
                .isNull();
        return cookie;
    }

    @Test
    void springSessionSufficesAndBootPropertiesApply() {
        application
                .withPropertyValues("spring.session.timeout=90", "server.servlet.session.timeout=1h")
                .run(context -> {
                    var _ = serves(context);
                });
        with().withClassLoader(WITHOUT_MODULE)
                .withPropertyValues(
                        "server.servlet.session.timeout=90s",
                        "server.servlet.session.cookie.name=ID",
                        "server.servlet.session.cookie.same-site=strict")
                .run(context -> {
                    Cookie cookie = serves(context);
                    assertThat(cookie.getName()).isEqualTo("ID");
                    assertThat(cookie.getAttribute("SameSite")).isEqualTo("Strict");
                    assertThat(context.getBean(DefaultCookieSerializer.class).getRememberMeRequestAttribute())
                            .isEqualTo(SpringSessionRememberMeServices.REMEMBER_ME_LOGIN_ATTR);
                });
    }

    @Configuration(proxyBeanMethods = false)
    static class Customized {
        @Bean
        SessionRepositoryCustomizer<ConcordSessionRepository> customizer() {
            return repository -> {
                repository.setSaveMode(SaveMode.ALWAYS);
                repository.setDefaultMaxInactiveInterval(Duration.ofDays(1));
            };
        }
    }

    @Test
    void appliesCustomizers() {
        application.withUserConfiguration(Customized.class).run(context -> {
            ConcordSession session =
                    context.getBean(ConcordSessionRepository.class).createSession();
            assertThat(session.getMaxInactiveInterval()).isEqualTo(Duration.ofDays(1));
        });
    }

    @Configuration(proxyBeanMethods = false)
    static class SessionBeans {
        @Bean
        SessionIdGenerator ids() {
            AtomicInteger count = new AtomicInteger();
            return () -> "id-" + count.incrementAndGet();
        }

        @Bean
        IndexResolver<Session> tenants() {
            return session -> Map.of("tenant", session.getAttributeOrDefault("tenant", "none"));
        }
    }

    @Test
    void idGeneratorAndIndexResolverBeansAreUsed() {
        application.withUserConfiguration(SessionBeans.class).run(context -> {
            ConcordSessionRepository repository = context.getBean(ConcordSessionRepository.class);
            Cookie cookie = request(context, null, HttpServletRequest::getSession);
            assertThat(repository.findByIndexNameAndIndexValue("tenant", "none"))
                    .containsOnlyKeys("id-1");
            request(context, cookie, request -> {
                request.changeSessionId();
                request.getSession().setAttribute("tenant", "north");
            });
            assertThat(repository.findByIndexNameAndIndexValue("tenant", "north"))
                    .containsOnlyKeys("id-2");
        });
    }

    @Test
    void anInvalidNamespaceFailsTheStart() {
        for (String namespace : List.of("", "my shop", "shop*", "x".repeat(65))) {
            application
                    .withPropertyValues("concord.session.namespace=" + namespace)
                    .run(context -> assertThat(context)
                            .getFailure()
                            .rootCause()
                            .isInstanceOf(ConfigurationException.class)
                            .hasMessageContainingAll("concord.session.namespace is '" + namespace + "'", "1 to 64"));
        }
    }

    @Test
    void anotherApplicationMustSeparateOrShareItsSessions(@TempDir Path directory) throws Exception {
        try (Server server = new Server(directory)) {
            WebApplicationContextRunner client = application.withPropertyValues("concord.servers=" + server.address());
            WebApplicationContextRunner shop = client.withPropertyValues("spring.application.name=shop");
            WebApplicationContextRunner office = client.withPropertyValues("spring.application.name=office");
            shop.run(first -> {
                Cookie cookie = request(first, null, HttpServletRequest::getSession);
                shop.run(second -> assertThat(hasSession(second, cookie)).isTrue());
                office.withPropertyValues("concord.session.namespace=office").run(separate -> {
                    assertThat(hasSession(separate, cookie)).isFalse();
                    assertThat(hasSession(first, request(separate, null, HttpServletRequest::getSession)))
                            .isFalse();
                    assertThat(separate.getBean(ConcordCacheManager.class)
                                    .store()
                                    .caches())
                            .extracting(cache -> cache.definition().name())
                            .containsExactly("spring-sessions", "spring-sessions-office");
                });
                String sharing = "concord.caches.spring-sessions.application=shop";
                for (WebApplicationContextRunner other : List.of(office, client)) {
                    other.run(refused -> assertThat(refused)
                            .getFailure()
                            .hasMessageContainingAll(
                                    "belongs to the application 'shop'", "concord.session.namespace", sharing));
                }
                office.withPropertyValues(sharing)
                        .run(shared -> assertThat(hasSession(shared, cookie)).isTrue());
            });
        }
    }

    private static boolean hasSession(AssertableWebApplicationContext context, @Nullable Cookie cookie)
            throws Exception {
        AtomicBoolean found = new AtomicBoolean();
        request(context, cookie, request -> found.set(request.getSession(false) != null));
        return found.get();
    }

    @Configuration(proxyBeanMethods = false)
    static class OwnRepository {
        @Bean
        MapSessionRepository mine() {
            return new MapSessionRepository(new ConcurrentHashMap<>());
        }
    }

    /** The class path with one class more. */
    private static final class With extends ClassLoader {
        With(String name) {
            super(LOADER);
            ClassWriter writer = new ClassWriter(0);
            writer.visit(Opcodes.V17, Opcodes.ACC_PUBLIC, name.replace('.', '/'), null, "java/lang/Object", null);
            byte[] bytes = writer.toByteArray();
            var _ = defineClass(name, bytes, 0, bytes.length);
        }
    }

    @Test
    void otherRepositoriesTakePrecedence() {
        application
                .withUserConfiguration(OwnRepository.class)
                .run(context -> assertThat(context)
                        .hasSingleBean(SessionRepository.class)
                        .hasBean("mine"));
        for (String other : List.of(
                "com.hazelcast.spring.session.HazelcastIndexedSessionRepository",
                "org.mongodb.spring.session.MongoIndexedSessionRepository",
                "org.springframework.session.jdbc.JdbcIndexedSessionRepository")) {
            with().withClassLoader(new With(other))
                    .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(SessionRepository.class));
        }
        application
                .withPropertyValues("concord.enabled=false")
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(SessionRepository.class));
        with().withClassLoader(new FilteredClassLoader("org.springframework.session"))
                .run(context -> assertThat(context).hasNotFailed());
        Boot.with().run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(SessionRepository.class));
    }

    @Test
    void clientsOfServersShareSessions(@TempDir Path directory) throws Exception {
        try (Server server = new Server(directory)) {
            WebApplicationContextRunner client = application.withPropertyValues("concord.servers=" + server.address());
            client.run(first -> {
                Cookie cookie =
                        request(first, null, request -> request.getSession().setAttribute("name", "old"));
                client.run(second -> {
                    request(second, cookie, SessionsTest::rename);
                    request(
                            first,
                            cookie,
                            request -> assertThat(request.getSession().getAttribute("name"))
                                    .isEqualTo("new"));
                    request(second, cookie, request -> request.getSession().invalidate());
                    request(
                            first,
                            cookie,
                            request -> assertThat(request.getSession(false)).isNull());
                });
            });
        }
    }

    private static void rename(HttpServletRequest request) {
        assertThat(request.getSession().getAttribute("name")).isEqualTo("old");
        request.getSession().setAttribute("name", "new");
    }
}
