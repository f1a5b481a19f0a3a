package io.concordcache.annotations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The caller's future completes whatever the completion action throws. */
@Timeout(30)
class CompletionsTest {
    @Test
    void aPlainFutureEndsThoughWhatFollowsFails() {
        FutureTask<String> task = new FutureTask<>(() -> "tea");
        try (Completions completions = new Completions()) {
            Future<?> future = (Future<?>) completions.then(task, Future.class, (value, failure) -> {
                throw new AssertionError("told to fail");
            });
            task.run();
            assertThat(future.isDone()).isTrue();
            for (int i = 0; i < 2; i++) {
                assertThatThrownBy(() -> future.get(20, TimeUnit.SECONDS))
                        .isInstanceOf(ExecutionException.class)
                        .hasRootCauseInstanceOf(AssertionError.class);
            }
        }
    }

    @Test
    void aFailureStaysWhatItIsThoughWhatFollowsFails() {
        FutureTask<String> task = new FutureTask<>(() -> {
            throw new IllegalStateException("no tea");
        });
        try (Completions completions = new Completions()) {
            Future<?> future = (Future<?>) completions.then(task, Future.class, (value, failure) -> {
                throw new AssertionError("told to fail");
            });
            task.run();
            assertThat(future.isDone()).isTrue();
            assertThatThrownBy(() -> future.get(20, TimeUnit.SECONDS))
                    .isInstanceOf(ExecutionException.class)
                    .hasRootCauseMessage("no tea");
        }
    }
}
