package io.concordcache.libraries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.log.LogLines;
import java.io.Serializable;
import java.util.List;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.configuration.MutableConfiguration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.cache.jcache.JCacheCache;
import org.springframework.security.acls.domain.AclAuthorizationStrategy;
import org.springframework.security.acls.domain.AclImpl;
import org.springframework.security.acls.domain.BasePermission;
import org.springframework.security.acls.domain.ConsoleAuditLogger;
import org.springframework.security.acls.domain.CumulativePermission;
import org.springframework.security.acls.domain.DefaultPermissionGrantingStrategy;
import org.springframework.security.acls.domain.GrantedAuthoritySid;
import org.springframework.security.acls.domain.ObjectIdentityImpl;
import org.springframework.security.acls.domain.PrincipalSid;
import org.springframework.security.acls.domain.SpringCacheBasedAclCache;
import org.springframework.security.acls.model.Acl;
import org.springframework.security.acls.model.AclCache;
import org.springframework.security.acls.model.MutableAcl;
import org.springframework.security.acls.model.PermissionGrantingStrategy;
import org.springframework.security.acls.model.Sid;

/**
 * Spring Security's ACL cache on clients.
 *
 * <p>The review behind the allow list, of Spring Security 7.0: {@code AclImpl} has no serialization hook. The bytecode analysis rejects it because
 * its methods call two strategies, but these are transient, so the bytes cannot choose them; the ACL cache sets them after a hit.
 * {@code equals}, {@code hashCode} and {@code toString} call the same methods of its parts, each of which the filter checks.
 */
class SpringSecurityAclIT {
    @RegisterExtension
    static final Clients CLIENTS = new Clients();

    private static final AclAuthorizationStrategy ANYONE = (acl, change) -> {};
    private static final PermissionGrantingStrategy GRANTING =
            new DefaultPermissionGrantingStrategy(new ConsoleAuditLogger());
    private static final Sid ANN = new PrincipalSid("ann");
    private static final Sid CLERKS = new GrantedAuthoritySid("ROLE_CLERK");

    private static AclCache acls(CacheManager manager) {
        Cache<Object, Object> cache = manager.getCache("acls");
        return new SpringCacheBasedAclCache(
                new JCacheCache(cache == null ? manager.createCache("acls", new MutableConfiguration<>()) : cache),
                GRANTING,
                ANYONE);
    }

    private static MutableAcl acl(String type, Serializable id, Acl parent) {
        return new AclImpl(new ObjectIdentityImpl(type, 1L), id, ANYONE, GRANTING, parent, null, true, ANN);
    }

    @Test
    void anAclWithAParentIsSharedAndEvicted() {
        AclCache first = acls(CLIENTS.first);
        AclCache second = acls(CLIENTS.second);
        MutableAcl folder = acl("Folder", 1L, null);
        folder.insertAce(0, BasePermission.READ, CLERKS, true);
        MutableAcl document = acl("Document", 2L, folder);
        document.insertAce(0, new CumulativePermission().set(BasePermission.WRITE), ANN, true);
        try (LogLines log = new LogLines("io.concordcache")) {
            first.putInCache(document);

            MutableAcl hit = second.getFromCache(document.getObjectIdentity());
            assertThat(hit).isEqualTo(document);
            assertThat(hit.isGranted(List.of(BasePermission.WRITE), List.of(ANN), false))
                    .isTrue();
            assertThat(hit.isGranted(List.of(BasePermission.READ), List.of(CLERKS), false))
                    .isTrue();

            second.evictFromCache(2L);
            assertThat(first.getFromCache(document.getObjectIdentity())).isNull();
            assertThat(log.warnings()).isEmpty();
        }
    }

    @Test
    void theFilterStillChecksWhatAnAclHolds() {
        assertThatThrownBy(() -> acls(CLIENTS.first).putInCache(acl("Unsafe", new RunsAProgram(), null)))
                .hasMessageContaining(RunsAProgram.class.getName());
    }
}
