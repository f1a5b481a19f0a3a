package io.concordcache.annotations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The caller's future completes whatever the completion action throws. */
@Timeout(30)
class AsyncCompletionsTest {
    @Test
    void aPlainFutureCompletesEvenIfTheActionFails() {
        FutureTask<String> task = new FutureTask<>(() -> "tea");
        try (AsyncCompletions completions = new AsyncCompletions()) {
            Future<?> future = (Future<?>) completions.whenComplete(task, Future.class, (value, failure) -> {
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
    void theOriginalFailureIsKeptIfTheActionFails() {
        FutureTask<String> task = new FutureTask<>(() -> {
            throw new IllegalStateException("no tea");
        });
        try (AsyncCompletions completions = new AsyncCompletions()) {
            Future<?> future = (Future<?>) completions.whenComplete(task, Future.class, (value, failure) -> {
                throw new AssertionError("told to fail");
            });
            task.run();
            assertThat(future.isDone()).isTrue();
            assertThatThrownBy(() -> future.get(20, TimeUnit.SECONDS))
                    .isInstanceOf(ExecutionException.class)
                    .hasRootCauseMessage("no tea");
        }
    }

    @Test
    void theResultOfAnAsynchronousEjbIsReadAtOnce() {
        FutureTask<String> asyncResult = new FutureTask<>(() -> "tea") {
            @Override
            public boolean isDone() {
                throw new IllegalStateException("only get() is supported");
            }
        };
        asyncResult.run();
        List<Object> values = new ArrayList<>();
        try (AsyncCompletions completions = new AsyncCompletions()) {
            assertThat(completions.whenComplete(asyncResult, Future.class, (value, failure) -> values.add(value)))
                    .isSameAs(asyncResult);
        }
        assertThat(values).containsExactly("tea");
    }

    @Test
    void anInterruptEndsTheWaitForAPlainFuture() {
        FutureTask<String> task = new FutureTask<>(() -> "tea");
        try (AsyncCompletions completions = new AsyncCompletions()) {
            Future<?> future = (Future<?>) completions.whenComplete(task, Future.class, (value, failure) -> {});
            Thread.currentThread().interrupt();
            assertThatThrownBy(future::get).isInstanceOf(InterruptedException.class);
        }
    }

    @Test
    void theActionPrecedesTheFailureOfAPlainFuture() {
        FutureTask<String> task = new FutureTask<>(() -> {
            throw new IllegalStateException("no tea");
        });
        List<Throwable> failures = new ArrayList<>();
        AsyncCompletions withoutPolling = new AsyncCompletions();
        withoutPolling.close();
        Future<?> future =
                (Future<?>) withoutPolling.whenComplete(task, Future.class, (value, failure) -> failures.add(failure));
        task.run();
        assertThatThrownBy(() -> future.get(20, TimeUnit.SECONDS)).hasRootCauseMessage("no tea");
        assertThat(failures).hasSize(1);
    }
}
