package io.concordcache.hibernate;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ReadTimeoutExtensionTest {
    @Test
    @Order(1)
    @WithoutReadTimeout
    void anAnnotatedTestHasNoTimeout() {
        assertThat(readTimeout()).isEqualTo("off");
    }

    @Test
    @Order(2)
    void theNextTestHasTheDefault() {
        assertThat(readTimeout()).isNull();
    }

    private static Object readTimeout() {
        try (SessionFactory factory = new Databases().open(Map.of("hibernate.cache.region.factory_class", "concord"))) {
            return factory.getProperties().get("hibernate.cache.concord.read-timeout");
        }
    }
}
