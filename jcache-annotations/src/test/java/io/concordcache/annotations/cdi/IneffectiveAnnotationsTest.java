package io.concordcache.annotations.cdi;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.log.LogLines;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import javax.cache.annotation.CacheRemove;
import javax.cache.annotation.CacheResult;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An annotation that has no effect is reported, and the application still deploys. */
class IneffectiveAnnotationsTest {
    public static class Entity {
        Entity(int id) {}

        @CacheResult
        public static String finder(String name) {
            return name;
        }

        @CacheRemove
        public void delete(String name) {}
    }

    public interface Catalog {
        @CacheResult
        default String ofInterface(String name) {
            return name;
        }
    }

    public abstract static class Base {
        @CacheResult
        public String inherited(String name) {
            return name;
        }
    }

    @ApplicationScoped
    public static class Service extends Base implements Catalog {
        @CacheResult
        public Multi<String> stream(String name) {
            return Multi.createFrom().item(name);
        }

        @CacheResult(exceptionCacheName = "failures")
        public Uni<String> failing(String name) {
            return Uni.createFrom().item(name);
        }

        @Produces
        Entity entity() {
            return new Entity(1);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"WELD", "OPENWEBBEANS", "ARC"})
    void eachIsReportedOnce(Container kind) {
        LogLines log = new LogLines("");
        try (log) {
            // Only ArC sees every class of the application.
            kind.start(Service.class, Base.class, kind == Container.ARC ? Entity.class : Managers.class)
                    .close();
        }
        assertThat(log.all())
                .filteredOn(warning -> warning.contains("has no effect"))
                .map(warning -> warning.substring(warning.indexOf('$') + 1, warning.indexOf('(')))
                .containsExactlyInAnyOrder(
                        "Entity.finder", "Entity.delete", "Catalog.ofInterface", "Service.stream", "Service.failing");
    }

    @CacheResult
    public abstract static class CachedBase {}

    @ApplicationScoped
    public static class Unenhanced extends CachedBase {
        public String find(String name) {
            return name;
        }
    }

    @Test
    void aBeanThatTheContainerDoesNotEnhanceIsReported() {
        try (LogLines log = new LogLines("")) {
            Container.ARC.start(Unenhanced.class).close();
            assertThat(log.all()).anyMatch(line -> line.contains("Unenhanced.find") && line.contains("has no effect"));
        }
    }
}
