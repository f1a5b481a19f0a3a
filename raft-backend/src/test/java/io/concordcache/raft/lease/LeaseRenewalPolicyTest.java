package io.concordcache.raft.lease;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LeaseRenewalPolicyTest {
    private static final long LEASE = 3_000;
    private static final int LOOKS = 96;

    private final LeaseRenewalPolicy renewals = new LeaseRenewalPolicy(LEASE, 0);

    /**
     * Counts the lease requests in 32 lease periods, for a given response time and a given progress of the log per
     * check.
     */
    private int asked(long answer, long appliedEach) {
        int asked = 0;
        long applied = 7;
        for (int i = 0; i < LOOKS; i++) {
            long now = i * renewals.period();
            if (renewals.isDue(applied, now)) {
                asked++;
                renewals.recordRequest(applied, now);
                renewals.recordResponse(answer < LEASE / 2, now + answer);
            }
            applied += appliedEach;
        }
        return asked;
    }

    @Test
    void requestsALeaseForOneLeasePeriodAfterARead() {
        assertThat(renewals.isWanted(0)).isFalse();
        renewals.recordRead(5);
        assertThat(renewals.isWanted(5 + LEASE - 1)).isTrue();
        assertThat(renewals.isWanted(5 + LEASE)).isFalse();
    }

    @Test
    void renewsAtEveryCheck() {
        assertThat(asked(10, 1)).isEqualTo(LOOKS);
    }

    @Test
    void backsOffAfterLateGrants() {
        assertThat(asked(LEASE, 1)).isBetween(3, 8);
    }

    /** Its requests arrive but it receives no entries, so each lease would block all writes until it expires. */
    @Test
    void rarelyRenewsWithoutNewEntries() {
        assertThat(asked(10, 0)).isEqualTo(3);
    }
}
