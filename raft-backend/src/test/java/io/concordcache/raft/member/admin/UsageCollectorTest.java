package io.concordcache.raft.member.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadCounts;
import io.concordcache.raft.store.admin.MemberUsage;
import io.concordcache.raft.wire.Response;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Members whose usage is unknown. */
class UsageCollectorTest {
    private static final Member SELF = Member.parse("a=localhost:1");
    private static final Member OTHER = Member.parse("b=localhost:2");
    private static final MemberUsage USAGE = new MemberUsage(Map.of("orders", new ReadCounts(1, 2)), List.of());

    private CompletableFuture<Response> answer = new CompletableFuture<>();
    private final UsageCollector collector = new UsageCollector((member, request) -> answer);

    private @Nullable MemberUsage usageOfOther() {
        return collector.collect(SELF, USAGE, List.of(SELF, OTHER)).get("b");
    }

    @Test
    void aMemberThatRejectsTheRequestIsUnknown() {
        answer.complete(new Response.Failed(Response.Failed.Kind.REJECTED, "FORBIDDEN", "no member"));

        assertThat(usageOfOther()).isNull();
    }

    @Test
    void aSilentMemberIsNotAwaitedUntilItResponds() {
        answer.completeExceptionally(new IllegalStateException("no response"));
        assertThat(usageOfOther()).isNull();

        answer = new CompletableFuture<Response>()
                .completeOnTimeout(new Response.Usage(USAGE), 900, TimeUnit.MILLISECONDS);
        assertThat(usageOfOther()).isNull();

        answer.complete(new Response.Usage(USAGE));
        assertThat(usageOfOther()).isEqualTo(USAGE);
    }
}
