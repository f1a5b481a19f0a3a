package io.concordcache.hibernate.outbox;

import static io.concordcache.hibernate.outbox.CartFixture.Mode.DEGRADE;
import static io.concordcache.hibernate.outbox.CartFixture.Mode.FAIL;
import static io.concordcache.hibernate.outbox.CartFixture.Mode.FAIL_ALL;
import static io.concordcache.hibernate.outbox.CartFixture.Mode.FAIL_LEASE;
import static io.concordcache.hibernate.outbox.CartFixture.Mode.OUTBOX;
import static io.concordcache.hibernate.outbox.CartFixture.Mode.OUTBOX_ALL;
import static io.concordcache.hibernate.outbox.CartFixture.Mode.OUTBOX_LEASE;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.PreviousRelease;
import io.concordcache.raft.member.FreePorts;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.TcpProxy;
import io.concordcache.raft.settings.RecordCopier;
import io.concordcache.raft.store.Member;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;

/** Follows "Switching in a running fleet" of docs/outbox.md with two instances. Each has an outage while they differ. */
@Tag("slow")
@Tag("long")
class FleetSwitchTest extends CartFixture {
    static final List<List<Mode>> PATHS = List.of(
            List.of(FAIL, FAIL_ALL, OUTBOX_ALL, FAIL_ALL, FAIL),
            List.of(FAIL, FAIL_LEASE, OUTBOX_LEASE, FAIL_LEASE, FAIL),
            List.of(OUTBOX, OUTBOX_LEASE, OUTBOX_ALL, OUTBOX_LEASE, OUTBOX),
            List.of(OUTBOX, FAIL_LEASE),
            List.of(DEGRADE, OUTBOX_LEASE, DEGRADE));

    @ParameterizedTest
    @FieldSource("PATHS")
    void noStepLeavesAStaleEntry(List<Mode> path) {
        Instance old = start(path.get(0));
        for (int step = 1; step < path.size(); step++) {
            Mode before = path.get(step - 1);
            Mode after = path.get(step);
            Instance switched = start(after);
            assertThat(raceLeavesStaleEntry(Writer.of(before, old), switched))
                    .as("%s is cut off beside %s", before, after)
                    .isFalse();
            assertThat(raceLeavesStaleEntry(Writer.of(after, switched), old))
                    .as("%s is cut off beside %s", after, before)
                    .isFalse();
            old.factory().close();
            old = switched;
        }
    }

    @ParameterizedTest
    @CsvSource({"OUTBOX, OUTBOX_LEASE", "DEGRADE, OUTBOX_LEASE", "OUTBOX_LEASE, OUTBOX_ALL"})
    @Tag("system")
    @Timeout(900)
    void anInstanceOfThePreviousReleaseLeavesNoStaleEntry(Mode previousMode, Mode currentMode) throws Exception {
        Member hidden = Member.parse(FreePorts.address());
        Map<String, Object> listening = Map.of("listen", new InetSocketAddress(hidden.host(), hidden.port()));
        try (PreviousRelease release = new PreviousRelease();
                TcpProxy proxy = new TcpProxy(hidden);
                LocalCluster cluster = LocalCluster.start(
                        List.of(Member.parse("m1=" + proxy.address().address())),
                        member -> RecordCopier.with(member, listening))) {
            Map<String, Object> ofPrevious = previousMode.settings();
            ofPrevious.put("hibernate.connection.url", url);
            ofPrevious.put(PREFIX + "database", "shop");
            ofPrevious.put(PREFIX + "uri", "concord://" + proxy.address().address() + "?operation-timeout=2s");
            HangingStore view = new HangingStore(cluster.store("m1"));
            Map<String, Object> ofCurrent = currentMode.settings();
            ofCurrent.put("hibernate.connection.url", url);
            ofCurrent.put(PREFIX + "database", "shop");
            ofCurrent.put(PREFIX + "store", view);
            try (SessionFactory previous = release.open(cluster, ofPrevious, ENTITIES);
                    SessionFactory current = new Databases().open(ofCurrent, ENTITIES)) {
                Writer mover = new Writer(previousMode, previous, proxy::pause, proxy::resume);
                assertThat(raceLeavesStaleEntry(mover, new Instance(current, view, null)))
                        .isFalse();
                assertThat(log.all())
                        .anyMatch(line -> line.startsWith(previousMode == DEGRADE ? "Cleared" : "Replayed"));
            }
        }
    }
}
