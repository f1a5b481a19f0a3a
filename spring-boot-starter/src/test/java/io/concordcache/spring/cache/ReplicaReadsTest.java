package io.concordcache.spring.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.datasource.ConnectionHandle;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.SimpleConnectionHandle;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** A resource holder that outlasts its transactions and connections, as with open-in-view. */
class ReplicaReadsTest {
    private final ReplicaReads reads = new ReplicaReads(new ReplicaSettings(Duration.ofMinutes(1), true));
    private boolean canAnswer;
    private Connection connection = newConnection();
    private final ConnectionHolder holder = new ConnectionHolder(connection) {
        @Override
        public ConnectionHandle getConnectionHandle() {
            return new SimpleConnectionHandle(connection);
        }
    };

    private Connection newConnection() {
        return (Connection) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Connection.class, DatabaseMetaData.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "getMetaData" -> proxy;
                    case "getDatabaseProductName" -> "Other";
                    case "isWrapperFor" -> false;
                    case "isReadOnly" -> {
                        if (!canAnswer) {
                            throw new SQLException("a result is streaming");
                        }
                        yield false;
                    }
                    default -> throw new SQLException(method.getName());
                });
    }

    @BeforeEach
    void bind() {
        reads.expectLoads();
        TransactionSynchronizationManager.bindResource(this, holder);
    }

    @AfterEach
    void unbind() {
        TransactionSynchronizationManager.unbindResource(this);
    }

    private Duration lag() {
        long before = System.nanoTime();
        while (System.nanoTime() == before) {
            Thread.onSpinWait(); // an earlier read in the same tick would count
        }
        return reads.watchThread(System.nanoTime()).get();
    }

    @Test
    void aLateAnswerCounts() {
        assertThat(lag()).isPositive();
        canAnswer = true;
        assertThat(lag()).isZero();
    }

    @Test
    void anotherConnectionDoesNotAnswerForAnUnknownOne() {
        assertThat(lag()).isPositive();
        connection = newConnection();
        canAnswer = true;
        reads.afterBegin(holder);
        assertThat(lag()).isPositive();
    }

    @Test
    void anotherTransactionDoesNotAnswerForAnUnknownOne() {
        reads.beforeCompletion(holder);
        canAnswer = true;
        reads.afterBegin(holder);
        assertThat(lag()).isPositive();
    }

    @Test
    void anOuterTransactionKeepsItsAnswerWithItsConnection() {
        canAnswer = true;
        reads.afterBegin(holder);
        canAnswer = false;
        reads.afterBegin(new Object());
        assertThat(lag()).isZero();

        connection = newConnection();
        reads.afterBegin(new Object());
        assertThat(lag()).isPositive();
    }
}
