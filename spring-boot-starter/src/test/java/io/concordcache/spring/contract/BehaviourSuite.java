package io.concordcache.spring.contract;

import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** The whole contract against one {@link Subject}. The tests share its applications, and each uses keys of its own. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class BehaviourSuite
        implements CacheContract,
                AnnotationContract,
                AsyncContract,
                Jsr107Contract,
                TransactionContract,
                ManagerContract {
    private @Nullable Subject subject;

    abstract Subject start() throws IOException;

    /** Stops what the applications needed. */
    void stop() throws IOException {}

    @BeforeAll
    void startSubject() throws IOException {
        subject = start();
    }

    @AfterAll
    void stopSubject() throws IOException {
        if (subject != null) {
            subject.close();
        }
        stop();
    }

    @Override
    public Subject subject() {
        return Objects.requireNonNull(subject);
    }
}
