package io.concordcache.hibernate.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.CacheReport;
import io.concordcache.hibernate.Databases;
import java.util.function.Function;
import org.hibernate.Session;
import org.hibernate.SessionFactory;

final class Uncached {
    private Uncached() {}

    /** Asserts that each read has this result and needs SQL, and that the report names the input that prevents caching. */
    static void assertNotCached(SessionFactory node, Function<Session, ?> read, Object expected, String input) {
        Runnable check = () -> assertThat(String.valueOf(node.<Object>fromTransaction(read::apply)))
                .isEqualTo(String.valueOf(expected));
        for (int i = 0; i < 3; i++) {
            assertThat(Databases.selects(node, check)).as("selects").isPositive();
        }
        assertThat(CacheReport.of(node).toString()).contains("bypassed-unknown-input", input);
    }
}
