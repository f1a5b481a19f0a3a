package io.concordcache.raft.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.SQLRecoverableException;
import java.sql.SQLTimeoutException;
import java.sql.SQLTransientConnectionException;
import java.util.List;
import org.junit.jupiter.api.Test;

class CommitFailuresTest {
    /** Has the name and the getter of R2DBC's exception. Its drivers use subclasses. */
    @SuppressWarnings("serial")
    public static class R2dbcNonTransientResourceException extends RuntimeException {
        private final String state;

        R2dbcNonTransientResourceException(String state) {
            this.state = state;
        }

        public String getSqlState() {
            return state;
        }
    }

    @Test
    @SuppressWarnings("serial")
    void onlyAMissingAnswerOfR2dbcLeavesTheOutcomeUnknown() {
        for (String state : new String[] {"08006", "57P01", null}) {
            Throwable lost = new IllegalStateException(new R2dbcNonTransientResourceException(state) {});
            assertThat(CommitFailures.isOutcomeUnknown(lost)).as(state).isTrue();
        }
        assertThat(List.of("08001", "22001", "P0001"))
                .noneMatch(state -> CommitFailures.isOutcomeUnknown(new R2dbcNonTransientResourceException(state)));
    }

    @Test
    void aMissingAnswerLeavesTheOutcomeUnknown() {
        assertThat(List.of(
                        new SQLException("I/O error", "08006"),
                        new SQLException("resolution unknown", "08007"),
                        new SQLException("completion unknown", "40003"),
                        new SQLException("shutting down", "57P01"),
                        new SQLException("no state", new SocketTimeoutException()),
                        new SQLTimeoutException("the driver gave up"),
                        new SQLRecoverableException("link failure"),
                        new SQLNonTransientConnectionException("broken", "90067", 90067)))
                .allMatch(CommitFailures::isOutcomeUnknown)
                .allMatch(each -> CommitFailures.isOutcomeUnknown(new IllegalStateException(each)));
    }

    @Test
    void aRefusalOrAnUnrelatedFailureIsDefinite() {
        assertThat(List.of(
                        new SQLException("deferred constraint", "23503"),
                        new SQLException("serialization failure", "40001"),
                        new SQLException("raised by a trigger", "P0001"),
                        new SQLException("refused", "08001", new ConnectException()),
                        new SQLTimeoutException("lock wait", "HYT00", 50200),
                        new SQLTransientConnectionException("the pool is exhausted"),
                        new IllegalStateException(new IOException("not from the database"))))
                .noneMatch(CommitFailures::isOutcomeUnknown);
    }
}
