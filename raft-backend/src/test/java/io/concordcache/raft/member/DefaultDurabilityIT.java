package io.concordcache.raft.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.config.ServerSettings;
import io.concordcache.raft.config.SettingsLoader;
import io.concordcache.raft.files.DurableFiles;
import io.concordcache.raft.store.Member;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A server with a directory and no {@code durability} makes a write wait for the disk if no other voter must have it. */
@Timeout(120)
class DefaultDurabilityIT extends FilesFixture {
    private static final int WRITES = 100;

    private final List<Member> members = LocalCluster.freeMembers(3);
    private final AtomicInteger fsyncs = new AtomicInteger();

    @BeforeEach
    void countTheFsyncsOfTheFirstMember() {
        Path first = temporary.resolve("m1");
        DurableFiles.observe(path -> {
            if (path.startsWith(first) && path.getFileName().toString().startsWith("log_")) {
                fsyncs.incrementAndGet();
            }
        });
    }

    @AfterEach
    void stopCounting() {
        DurableFiles.observe(null);
    }

    private MemberStore start(String id, List<Member> list, Map<String, String> more) {
        Map<String, String> options = new HashMap<>(more);
        options.put("members", LocalCluster.memberList(list));
        options.put("member", id);
        options.put("directory", temporary.resolve(id).toString());
        return MemberStore.start(ServerSettings.load(new SettingsLoader(Map.of(), Map.of()), null, options)
                .member());
    }

    /** Returns how many of the writes were acknowledged without an fsync since they began. */
    private long unsyncedWrites(MemberStore store, long cache) {
        return IntStream.range(0, WRITES)
                .filter(i -> {
                    int before = fsyncs.get();
                    TextCache.put(store, cache, "k", "v" + i);
                    return fsyncs.get() == before;
                })
                .count();
    }

    @Test
    void aSoleServerFsyncsEachWrite() {
        try (MemberStore store = start("m1", members.subList(0, 1), Map.of())) {
            assertThat(unsyncedWrites(store, TextCache.create(store))).isZero();
        }
    }

    @Test
    void anExplicitDurabilityDecides() {
        try (MemberStore store = start("m1", members.subList(0, 1), Map.of("durability", "disk"))) {
            assertThat(unsyncedWrites(store, TextCache.create(store))).isPositive();
        }
    }

    @Test
    @Tag("slow")
    void theDefaultFollowsTheVotersAndNotTheMemberList() {
        long cache;
        try (MemberStore first = start("m1", members.subList(0, 1), Map.of());
                MemberStore second = start("m2", members, Map.of("join", "true"));
                MemberStore third = start("m3", members, Map.of("join", "true"))) {
            cache = TextCache.create(first);
            first.admin().addMember(members.get(1));
            first.admin().addMember(members.get(2));
            assertThat(unsyncedWrites(first, cache)).isPositive();

            first.admin().removeMember("m3");
            first.admin().removeMember("m2");
            assertThat(unsyncedWrites(first, cache)).isZero();
        }
        try (MemberStore restarted = start("m1", members, Map.of())) {
            assertThat(unsyncedWrites(restarted, cache)).isZero();
        }
    }
}
