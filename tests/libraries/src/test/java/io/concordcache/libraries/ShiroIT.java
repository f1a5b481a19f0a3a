package io.concordcache.libraries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.log.LogLines;
import java.io.Serializable;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.configuration.MutableConfiguration;
import org.apache.shiro.authc.AuthenticationInfo;
import org.apache.shiro.authc.AuthenticationToken;
import org.apache.shiro.authc.SimpleAuthenticationInfo;
import org.apache.shiro.authc.UsernamePasswordToken;
import org.apache.shiro.authz.AuthorizationInfo;
import org.apache.shiro.authz.SimpleAuthorizationInfo;
import org.apache.shiro.authz.permission.WildcardPermission;
import org.apache.shiro.cache.jcache.JCacheManager;
import org.apache.shiro.mgt.DefaultSecurityManager;
import org.apache.shiro.realm.AuthorizingRealm;
import org.apache.shiro.session.mgt.DefaultSessionManager;
import org.apache.shiro.session.mgt.SimpleSession;
import org.apache.shiro.session.mgt.eis.EnterpriseCacheSessionDAO;
import org.apache.shiro.subject.PrincipalCollection;
import org.apache.shiro.subject.SimplePrincipalCollection;
import org.apache.shiro.subject.Subject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Shiro's sessions, logins and permissions on clients.
 *
 * <p>The review behind the allow list, of Shiro 1.13, 2.2 and 3.0:
 * <ul>
 * <li>{@code SimpleSession.readObject} reads a bit mask, and then assigns an id, dates, a text and a map to its fields. Its initializer counts in a
 *     static field, which is why the bytecode analysis rejects it. {@code equals}, {@code hashCode} and {@code toString} call the same methods of its parts.
 * <li>{@code SimplePrincipalCollection.readObject} assigns a map. {@code ImmutablePrincipalCollection} of Shiro 3 has no hook. Their other
 *     methods iterate over sets, and {@code toString} calls that of each principal.
 * <li>{@code SimpleAuthenticationInfo} has no hook, and holds principals, credentials and a salt.
 * </ul>
 * None of them holds a function or a class name, and the filter checks each of their parts.
 */
class ShiroIT {
    @RegisterExtension
    static final Clients CLIENTS = new Clients();

    private final AtomicInteger lookups = new AtomicInteger();

    record User(long id, String name) implements Serializable {}

    private final class Users extends AuthorizingRealm {
        Users() {
            setName("users");
            setAuthenticationCachingEnabled(true);
        }

        @Override
        protected AuthenticationInfo doGetAuthenticationInfo(AuthenticationToken token) {
            lookups.incrementAndGet();
            SimpleAuthenticationInfo info = new SimpleAuthenticationInfo(new User(7, "ann"), "secret", getName());
            info.setCredentialsSalt(null); // Shiro's default salt is not Serializable
            return info;
        }

        @Override
        protected AuthorizationInfo doGetAuthorizationInfo(PrincipalCollection principals) {
            lookups.incrementAndGet();
            SimpleAuthorizationInfo info = new SimpleAuthorizationInfo(Set.of("clerk"));
            info.addObjectPermission(new WildcardPermission("orders:read"));
            return info;
        }
    }

    private DefaultSecurityManager instance(CacheManager manager) {
        DefaultSessionManager sessions = new DefaultSessionManager();
        sessions.setSessionValidationSchedulerEnabled(false);
        sessions.setSessionDAO(new EnterpriseCacheSessionDAO());
        JCacheManager caches = new JCacheManager();
        caches.setCacheManager(manager);
        DefaultSecurityManager security = new DefaultSecurityManager(new Users());
        security.setSessionManager(sessions);
        security.setCacheManager(caches);
        return security;
    }

    @Test
    void aLoginOnOneInstanceHoldsOnAnotherUntilTheLogout() {
        DefaultSecurityManager first = instance(CLIENTS.first);
        DefaultSecurityManager second = instance(CLIENTS.second);
        try (LogLines log = new LogLines("io.concordcache")) {
            Subject ann = new Subject.Builder(first).buildSubject();
            ann.login(new UsernamePasswordToken("ann", "secret"));
            ann.getSession().setAttribute("basket", "tea");
            assertThat(ann.hasRole("clerk")).isTrue();
            Serializable session = ann.getSession().getId();

            Subject there = new Subject.Builder(second).sessionId(session).buildSubject();
            assertThat(there.getPrincipal()).isEqualTo(new User(7, "ann"));
            assertThat(there.getSession().getAttribute("basket")).isEqualTo("tea");
            assertThat(there.getPrincipals().toString()).contains("ann");
            assertThat(there.isPermitted("orders:read")).isTrue();
            Subject again = new Subject.Builder(second).buildSubject();
            again.login(new UsernamePasswordToken("ann", "secret"));
            assertThat(lookups).hasValue(2);

            there.logout();
            assertThat(new Subject.Builder(first)
                            .sessionId(session)
                            .buildSubject()
                            .isAuthenticated())
                    .isFalse();
            assertThat(again.hasRole("clerk")).isTrue();
            assertThat(lookups).as("the logout has evicted the permissions").hasValue(3);
            assertThat(log.warnings()).isEmpty();
        }
    }

    static final class ComparedById implements Serializable {
        private static final long serialVersionUID = 1;
        private final long id;
        private final String name;

        ComparedById(long id, String name) {
            this.id = id;
            this.name = name;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof ComparedById that && id == that.id;
        }

        @Override
        public int hashCode() {
            return Long.hashCode(id);
        }

        @Override
        public String toString() {
            return name;
        }
    }

    @Test
    void principalsThatCompareOnlyTheirIdShareAnEntry() {
        Cache<Object, Object> cache = CLIENTS.first.createCache("by-id", new MutableConfiguration<>());
        cache.put(new SimplePrincipalCollection(new ComparedById(7, "ann"), "users"), "clerk");
        Cache<Object, Object> other = CLIENTS.second.getCache("by-id");
        PrincipalCollection renamed = new SimplePrincipalCollection(new ComparedById(7, "anne"), "users");
        assertThat(other.get(renamed)).isEqualTo("clerk");
        assertThat(other.get(new SimplePrincipalCollection(new ComparedById(8, "ann"), "users")))
                .isNull();
        assertThat(other.remove(renamed)).isTrue();
        assertThat(cache).isEmpty();
    }

    @Test
    void theFilterStillChecksWhatASessionHolds() {
        Cache<Object, Object> cache = CLIENTS.first.createCache("unsafe", new MutableConfiguration<>());
        SimpleSession session = new SimpleSession();
        session.setAttribute("unsafe", new RunsAProgram());
        assertThatThrownBy(() -> cache.put("session", session)).hasMessageContaining(RunsAProgram.class.getName());
        assertThatThrownBy(() -> cache.put("principals", new SimplePrincipalCollection(new RunsAProgram(), "users")))
                .hasMessageContaining(RunsAProgram.class.getName());
    }
}
