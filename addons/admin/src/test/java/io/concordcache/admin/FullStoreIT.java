package io.concordcache.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.member.Ballast;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.member.SmallStores;
import io.concordcache.raft.member.StoreRole;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The data routes while the store has reached its budget. */
@Timeout(120)
@Tag("slow")
class FullStoreIT {
    private static final String ORDERS = "/v1/caches/orders";

    @Test
    void onASingleNode() throws Exception {
        check(StoreRole.SINGLE_NODE);
    }

    @Test
    void onAMemberOfThree() throws Exception {
        check(StoreRole.MEMBER);
    }

    private static AdminPortFixture.Response put(AdminPortFixture port, String key) throws Exception {
        return port.call("PUT", ORDERS + "/entries/" + key, "shipped", "Content-Type", "text/plain");
    }

    private static void check(StoreRole role) throws Exception {
        try (SmallStores stores = new SmallStores(role);
                AdminPortFixture port = AdminPortFixture.start((MemberStore) stores.store(), null)) {
            assertThat(port.call("POST", "/v1/caches", "{\"name\":\"orders\"}").status())
                    .isEqualTo(201);
            assertThat(put(port, "old").status()).isEqualTo(201);
            Ballast ballast = new Ballast(port.store()).withoutReserve();

            assertThat(List.of(
                            put(port, "new"),
                            port.call(
                                    "POST",
                                    ORDERS + "/bulk/put",
                                    "{\"entries\":[{\"key\":\"new\",\"value\":\"shipped\"}]}"),
                            port.call("POST", "/v1/caches", "{\"name\":\"more\"}")))
                    .allSatisfy(got -> {
                        assertThat(got.status()).isEqualTo(507);
                        assertThat(got.body()).contains("urn:concord:problem:store-full", "memory.max");
                    });

            assertThat(port.get(ORDERS + "/entries/new").status()).isEqualTo(404);
            assertThat(port.get(ORDERS + "/entries/old").status()).isEqualTo(200);
            assertThat(port.call("DELETE", ORDERS + "/entries/old", null).status())
                    .isEqualTo(204);
            ballast.close();
            assertThat(put(port, "new").status()).isEqualTo(201);
        }
    }
}
