package io.concordcache.spring;

import io.concordcache.hibernate.CacheReport;
import io.concordcache.hibernate.QueryUse;
import io.concordcache.raft.store.RoleUse;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.PersistenceException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.actuate.endpoint.annotation.DeleteOperation;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;

/** Actuator's endpoint with the {@link CacheReport} of each entity manager factory that uses Concord. */
@Endpoint(id = "concord")
class CacheReportEndpoint {
    private final ListableBeanFactory beans;

    CacheReportEndpoint(ListableBeanFactory beans) {
        this.beans = beans;
    }

    /** Returns maps and lists, which every JSON library and JMX render alike. */
    @ReadOperation
    public Map<String, Object> report() {
        Map<String, Object> factories = new TreeMap<>();
        beans.getBeansOfType(EntityManagerFactory.class, false, true)
                .forEach((name, factory) ->
                        reportOf(factory).ifPresent(report -> factories.put(name, describe(report))));
        return Map.of("factories", factories);
    }

    /** Lets the reports count from zero. */
    @DeleteOperation
    public void reset() {
        beans.getBeansOfType(EntityManagerFactory.class, false, true).values().stream()
                .filter(factory -> reportOf(factory).isPresent())
                .forEach(CacheReport::reset);
    }

    private static Optional<CacheReport> reportOf(EntityManagerFactory factory) {
        try {
            return Optional.of(CacheReport.of(factory));
        } catch (IllegalStateException | PersistenceException e) {
            return Optional.empty(); // it is closed, or has another cache or JPA provider
        }
    }

    private static Map<String, Object> describe(CacheReport report) {
        return Map.of(
                "roles",
                report.roles().stream().map(role -> describe(report, role)).toList(),
                "queries",
                report.queries().stream().map(CacheReportEndpoint::describe).toList());
    }

    private static Map<String, Object> describe(QueryUse query) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("sql", query.sql());
        fields.put("hits", query.hits());
        fields.put("misses", query.misses());
        query.cause().ifPresent(cause -> fields.put("cause", cause));
        query.remedy().ifPresent(remedy -> fields.put("remedy", remedy));
        return fields;
    }

    private static Map<String, Object> describe(CacheReport report, RoleUse role) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("role", role.role());
        fields.put("cacheName", role.cacheName());
        fields.put("hits", role.hits());
        fields.put("misses", role.misses());
        fields.put("clears", report.clears(role));
        fields.put("verifiedHits", role.verifiedHits());
        fields.put("wrongHits", role.wrongHits());
        fields.put("unverifiedHits", report.unverifiedHits(role));
        role.remedy().ifPresent(remedy -> fields.put("remedy", remedy));
        return fields;
    }
}
