package io.concordcache.hibernate.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.Databases;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two instances with the outbox lease are the clients of one server. */
@Tag("slow")
class OneServerTest extends LeaseFixture {
    private SessionFactory connect(String address) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("hibernate.connection.url", url);
        all.put(PREFIX + "uri", "concord://" + address + "?start-without-servers=true&operation-timeout=1s");
        return new Databases().open(all, Stock.class);
    }

    private static int amount(SessionFactory instance) {
        return instance.fromSession(session -> session.find(Stock.class, 1L).amount);
    }

    private static void setAmount(SessionFactory instance, int amount) {
        instance.inTransaction(session -> session.find(Stock.class, 1L).amount = amount);
    }

    /** Each read until the hit must be right too. */
    private static void awaitHit(SessionFactory instance, int expected) {
        Runnable read = () -> assertThat(amount(instance)).isEqualTo(expected);
        eventually().until(() -> Databases.selects(instance, read) == 0);
    }

    @Test
    void instancesStartAndCommitWhileTheServerIsDownAndGetNoOldEntryAfterwards() throws IOException {
        try (LocalCluster cluster = LocalCluster.start(1)) {
            Member server = cluster.members().get(0);
            try (SessionFactory first = connect(server.address())) {
                sql("insert into Stock (id, amount) values (1, 0)");
                awaitHit(first, 0);

                cluster.stop(server.name());
                // Another spelling of the address gives this instance a client of its own.
                try (SessionFactory second = connect(server.address().replace("127.0.0.1", "localhost"))) {
                    setAmount(second, 1);
                    assertThat(amount(first)).isOne();
                    setAmount(first, 2);
                    assertThat(amount(second)).isEqualTo(2);
                    assertThat(outboxRows()).isPositive();

                    cluster.startMember(server);
                    awaitHit(first, 2);
                    awaitHit(second, 2);
                }
            }
        }
    }
}
