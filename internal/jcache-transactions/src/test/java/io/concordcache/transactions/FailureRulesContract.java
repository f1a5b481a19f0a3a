package io.concordcache.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.member.StoreRole;
import java.net.ConnectException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import javax.cache.configuration.CompleteConfiguration;
import org.junit.jupiter.api.Test;

/** The part of the {@link TransactionRulesContract} about rollbacks, and commits that fail or get no answer. */
public abstract class FailureRulesContract extends ValueRulesContract {
    protected FailureRulesContract(StoreRole role) {
        super(role);
    }

    @Test
    public void aRollbackLeavesNoUncommittedPut() {
        String key = newKey();
        rollBack(() -> methods.put(key, "uncommitted", NOTHING));

        assertThat(List.of(read(key, "old"), read(key))).containsOnly("old");
    }

    @Test
    public void aRollbackWithoutAnExceptionLeavesNoUncommittedPut() {
        Map<String, BiConsumer<String, Runnable>> writers = writers();
        writers.put(
                "put between transactions",
                (key, body) ->
                        methods.newTransaction(() -> methods.put(key, "new", () -> methods.newTransaction(body))));
        writers.forEach((name, write) -> {
            String key = newKey();
            write.accept(key, methods::setRollbackOnly);

            assertThat(List.of(read(key, "old"), read(key))).as(name).containsOnly("old");
        });
    }

    protected static SQLException lostConnection() {
        return new SQLException("read timed out", "08006");
    }

    /** A reader loads the old row, and then the database commits. */
    protected final void assertIsLocked(String key, String description) {
        assertThat(List.of(read(key, "old"), read(key, "new"))).as(description).containsExactly("old", "new");
    }

    /** Ends a lock on the whole cache. */
    private void recreateCache() {
        recreateCache(configuration());
    }

    @SuppressWarnings("unchecked") // a class literal has no type arguments
    final CompleteConfiguration<Object, Object> configuration() {
        return manager.getCache("prices").getConfiguration(CompleteConfiguration.class);
    }

    final void recreateCache(CompleteConfiguration<Object, Object> configuration) {
        manager.destroyCache("prices");
        manager.createCache("prices", configuration);
        await().pollDelay(Duration.ZERO)
                .until(() -> Stream.generate(TransactionRulesFixture::newKey)
                        .limit(role == StoreRole.PARTITIONED ? 30 : 1)
                        .allMatch(key -> read(key, "loaded").equals(read(key))));
    }

    @Test
    public void aCommitWithoutAnAnswerLeavesTheKeyLocked() {
        writers().forEach((name, write) -> {
            if (role == StoreRole.PARTITIONED && name.contains("clear")) {
                return; // a new cache would have to be balanced again
            }
            String key = newKey();
            read(key, "old");
            assertThatThrownBy(() -> write.accept(key, () -> methods.failCommit(lostConnection())))
                    .isNotNull();
            try {
                assertIsLocked(key, name);
            } finally {
                if (name.contains("clear")) {
                    recreateCache();
                }
            }
        });
    }

    @Test
    public void aMethodThatCatchesAnUnansweredCommitLeavesTheKeyLocked() {
        String key = newKey();
        methods.put(
                key,
                "in doubt",
                () -> assertThatThrownBy(() -> methods.newTransaction(() -> methods.failCommit(lostConnection())))
                        .isNotNull());
        assertIsLocked(key, "put");
    }

    private static Runnable throwing(SQLException cause) {
        return () -> {
            throw new IllegalStateException(cause);
        };
    }

    @Test
    public void anAutoCommitWithoutAnAnswerLeavesTheKeyLocked() {
        Map.<String, BiConsumer<String, Runnable>>of(
                        "evict",
                        methods::evict,
                        "early evict",
                        methods::evictEarly,
                        "put",
                        (key, body) -> methods.put(key, "new", body))
                .forEach((name, write) -> {
                    String key = newKey();
                    read(key, "old");
                    assertThatThrownBy(() -> write.accept(key, throwing(lostConnection())))
                            .hasCauseInstanceOf(SQLException.class);
                    assertIsLocked(key, name);
                });
    }

    @Test
    public void aRefusedCommitAndAFailedStatementReleaseTheKey() {
        for (Runnable failure : List.of(
                () -> methods.failCommit(new SQLException("could not serialize", "40001")),
                throwing(lostConnection()))) {
            writers().forEach((name, write) -> {
                String key = newKey();
                assertThatThrownBy(() -> write.accept(key, failure)).isNotNull();
                assertThat(List.of(read(key, "old"), read(key))).as(name).containsOnly("old");
            });
        }
    }

    @Test
    public void aStatementThatIsRefusedOrNeverSentReleasesTheKey() {
        for (SQLException cause : List.of(
                new SQLException("duplicate key", "23505"),
                new SQLException("no server", "08000", new ConnectException()))) {
            String key = newKey();
            assertThatThrownBy(() -> methods.evict(key, throwing(cause))).hasCause(cause);
            assertThat(List.of(read(key, "old"), read(key))).containsOnly("old");
        }
    }

    /** The database keeps the change, as it does after DDL. */
    @Test
    public void aRollbackAfterAnImplicitCommitLeavesNoOldValue() {
        writers().forEach((name, write) -> {
            String key = newKey();
            read(key, "old");
            write.accept(key, () -> {
                read(key, "old");
                methods.setRollbackOnly();
            });
            assertThat(read(key, "truncated")).as(name).isEqualTo("truncated");
        });
    }

    @Test
    public void aMethodThatThrowsAfterItsRepositoryCommitsLeavesNoOldValue() {
        String key = newKey();
        read(key, "old");
        commitAndThrow(methods, methods::evict, key, NOTHING);
        assertThat(read(key, "new")).isEqualTo("new");
    }

    protected static void commitAndThrow(
            AnnotatedMethods bean, BiConsumer<String, Runnable> write, String key, Runnable afterCommit) {
        assertThatThrownBy(() -> write.accept(key, () -> {
                    bean.newTransaction(NOTHING);
                    afterCommit.run();
                    throw new IllegalStateException("no mail server");
                }))
                .hasMessage("no mail server");
    }
}
