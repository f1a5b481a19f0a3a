package io.concordcache.hibernate.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.SqlChanges;
import io.concordcache.raft.store.RoleUse;
import io.concordcache.raft.store.RoleUses;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Verification allows watched tables their bound on staleness. */
@Tag("system")
class VerifiedChangesTest extends ChangeFixture {
    @Test
    void onlyAChangeThatNoPollAppliesIsAWrongHit() {
        startShop(Map.of(BOUND, "1s", "hibernate.cache.concord.verify", "100%"));
        awaitVerified(product(1));
        awaitVerified(names());
        sql("update Product set name = 'mate' where id = 1");
        assertThat(product(1).get()).isEqualTo("mate");
        assertThat(names().get()).isEqualTo("[mate, rice, saw]");
        SqlChanges.of(app).awaitVisible();

        Read category = find(Shop.Category.class, 2L);
        awaitVerified(category);
        changeAsSuperuser(
                "begin; update Category set name = 'hidden' where id = 2; delete from concord_change; commit");
        await().atMost(WAIT).until(() -> {
            category.get();
            return uses().anyMatch(use -> use.wrongHits() > 0);
        });
        assertThat(uses().filter(use -> use.wrongHits() > 0).map(RoleUse::role))
                .containsExactly(Shop.Category.class.getName());
    }

    private Stream<RoleUse> uses() {
        return RoleUses.of(store).now().stream();
    }

    private void awaitVerified(Read read) {
        long before = uses().mapToLong(RoleUse::verifiedHits).sum();
        await().atMost(WAIT).until(() -> {
            read.get();
            return uses().mapToLong(RoleUse::verifiedHits).sum() > before;
        });
    }
}
