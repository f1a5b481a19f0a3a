package io.concordcache.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.Change.Kind;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ListenerCheckerTest {
    private static final Bytes KEY = Worker.bytes("k");

    private final ListenerChecker watch = new ListenerChecker("c");

    private static Entry entry(long version) {
        return version == 0 ? null : Entry.of(Worker.bytes("v"), version, Expiry.NEVER);
    }

    private void change(Kind kind, long before, long after, long stamp) {
        watch.changed(new Change(kind, 1, KEY, entry(before), entry(after), stamp));
    }

    @Test
    void acceptsConsecutiveChanges() {
        change(Kind.UPDATED, 3, 5, 5); // it listens from here on
        change(Kind.UPDATED, 5, 6, 6);
        change(Kind.TOUCHED, 6, 6, 7);
        change(Kind.REMOVED, 6, 0, 8);
        change(Kind.CREATED, 0, 9, 9);
        assertThat(watch.takeFindings()).isEmpty();
        assertThat(watch.events()).isEqualTo(5);
        assertThat(watch.versions()).isEqualTo(Map.of(KEY, 9L));
    }

    @Test
    void detectsAMissingChange() {
        change(Kind.CREATED, 0, 5, 5);
        change(Kind.UPDATED, 6, 7, 7);
        assertThat(watch.takeFindings()).hasSize(1).first().asString().contains("version 5 was received last");
        assertThat(watch.takeFindings()).isEmpty();
    }

    @Test
    void detectsDuplicateAndReorderedChanges() {
        change(Kind.CREATED, 0, 5, 5);
        change(Kind.CREATED, 0, 5, 5);
        assertThat(watch.takeFindings()).hasSize(1);
        change(Kind.UPDATED, 5, 4, 4);
        assertThat(watch.takeFindings()).hasSize(1);
    }

    @Test
    void acceptsAReportedGap() {
        change(Kind.CREATED, 0, 5, 5);
        watch.missed();
        change(Kind.UPDATED, 6, 7, 7);
        assertThat(watch.takeFindings()).isEmpty();
        assertThat(watch.gaps()).isEqualTo(1);
    }

    @Test
    void aClearRemovesAllKeys() {
        change(Kind.CREATED, 0, 5, 5);
        watch.changed(new Change(Kind.CLEARED, 1, Bytes.EMPTY, null, null, 6));
        change(Kind.CREATED, 0, 7, 7);
        assertThat(watch.takeFindings()).isEmpty();
    }
}
