package io.concordcache.raft.member.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.store.RoleUse;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The bounds on what a member keeps of its clients' reports. */
class ReportedRolesTest {
    private final ReportedRoles roles = new ReportedRoles();

    private static RoleUse wrongHit(String role) {
        return new RoleUse("r", role, 1, Map.of(), 1, 1);
    }

    @Test
    void tooManyRolesLoseNoWrongHitAndADestroyedCacheFreesItsRoom() {
        for (int i = 0; i < 10_000; i++) {
            roles.add(i / 2000, wrongHit("R" + i));
        }
        assertThat(roles.totals(id -> id == 0)).hasSize(ReportedRoles.MAX_ROLES_PER_CACHE + 1);
        assertThat(roles.totals(id -> true)).hasSizeLessThanOrEqualTo(ReportedRoles.MAX_ROLES + 5);
        assertThat(roles.totals(id -> true).stream()
                        .mapToLong(RoleUse::wrongHits)
                        .sum())
                .isEqualTo(10_000);

        roles.retain(id -> id != 0);
        roles.add(9, wrongHit("New"));
        assertThat(roles.totals(id -> id == 9)).containsExactly(wrongHit("New"));
    }

    @Test
    void longNamesAndUnknownReasonsAreNotKept() {
        roles.add(1, new RoleUse("r", "R".repeat(257), 0, Map.of("locked", 1L, "a", Long.MAX_VALUE, "b", 1L), 0, 0));

        assertThat(roles.totals(id -> true))
                .containsExactly(new RoleUse("r", "(other)", 0, Map.of("locked", 1L, "other", Long.MAX_VALUE), 0, 0));
    }
}
