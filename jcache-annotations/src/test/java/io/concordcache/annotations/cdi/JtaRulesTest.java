package io.concordcache.annotations.cdi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.arjuna.ats.jta.cdi.TransactionExtension;
import io.concordcache.raft.member.StoreRole;
import io.concordcache.transactions.AnnotatedMethods;
import io.concordcache.transactions.TransactionRulesContract;
import jakarta.enterprise.inject.se.SeContainer;
import jakarta.transaction.RollbackException;
import jakarta.transaction.UserTransaction;
import java.io.Serializable;
import java.util.List;
import java.util.function.BiConsumer;
import javax.transaction.xa.XAException;
import org.jboss.weld.environment.se.Weld;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The transaction rules in Weld, with Narayana's {@code @Transactional} interceptors. */
@Tag("slow")
class JtaRulesTest {
    abstract static class Rules extends TransactionRulesContract {
        Rules(StoreRole role) {
            super(role);
        }

        @Override
        protected AnnotatedMethods startApplication() {
            StaleResultsTest.keepTransactionLogInMemory();
            Managers.use(manager);
            SeContainer container = new Weld(newKey())
                    .disableDiscovery()
                    .addBeanClasses(JtaMethods.class, Managers.class, Managers.CreatingAll.class)
                    .addExtensions(new CacheAnnotationsExtension(), new TransactionExtension())
                    .initialize();
            opened.push(container);
            return container.select(JtaMethods.class).get();
        }

        @Test
        void aPendingValueOfAnotherTypeIsAMiss() {
            JtaMethods jta = (JtaMethods) methods;
            String key = newKey();
            methods.newTransaction(() -> {
                methods.get(key, () -> "text");
                assertThat(jta.count(key, 1)).isEqualTo(1);
                assertThat(jta.count(key, 2)).isEqualTo(1);
            });
        }

        @Test
        void aHeuristicOutcomeLeavesTheKeyLocked() {
            for (int code : new int[] {XAException.XA_HEURHAZ, XAException.XAER_RMFAIL}) {
                String key = newKey();
                assertThatThrownBy(() ->
                                methods.transactionalPut(key, "in doubt", () -> JtaMethods.failCommit(code, null)))
                        .isNotNull();
                assertIsLocked(key, "XA code " + code);
            }
        }

        @Test
        void anUnansweredCommitOfAUserTransactionLeavesTheKeyLocked() throws Exception {
            UserTransaction transaction = com.arjuna.ats.jta.UserTransaction.userTransaction();
            String key = cachedKey();
            transaction.begin();
            methods.evict(key, () -> methods.failCommit(lostConnection()));
            assertThatThrownBy(transaction::commit).isInstanceOf(RollbackException.class);
            assertIsLocked(key, "reported as a rollback");
        }
    }

    @Nested
    class OnASingleNode extends Rules {
        OnASingleNode() {
            super(StoreRole.SINGLE_NODE);
        }

        record Dto(long id, int version) implements Serializable {}

        record Unversioned(long id, int price) implements Serializable {}

        @Test
        void aDtoWithAVersionIsNotStoredByACommitThatMayFlush() {
            for (BiConsumer<String, Object> put : List.<BiConsumer<String, Object>>of(
                    (key, value) -> methods.transactionalPut(key, value, NOTHING),
                    (key, value) -> methods.put(key, value, () -> methods.newTransaction(NOTHING)))) {
                String key = newKey();
                put.accept(key, List.of(new Dto(1, 0)));
                assertIsReloaded(key, "versioned");
                put.accept(key, new Unversioned(1, 0));
                assertThat(read(key)).isEqualTo(new Unversioned(1, 0));
            }
            String key = newKey();
            methods.put(key, new Dto(1, 0), NOTHING);
            assertThat(read(key)).as("without a transaction").isEqualTo(new Dto(1, 0));
        }
    }

    @Nested
    class OnAMember extends Rules {
        OnAMember() {
            super(StoreRole.MEMBER);
        }
    }

    @Nested
    class OnAClient extends Rules {
        OnAClient() {
            super(StoreRole.CLIENT);
        }
    }

    @Nested
    class OnShards extends Rules {
        OnShards() {
            super(StoreRole.PARTITIONED);
        }
    }
}
