package io.concordcache.hibernate.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.Deployment;
import io.concordcache.hibernate.OutageStore;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RequestRejectedException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class SingleNodeCheckTest extends TenantContract {
    @Override
    Deployment.Layout layout() {
        return Deployment.Layout.SINGLE_NODE;
    }

    @Test
    void aPrivateStoreHasHitsAtOnce() {
        Map<String, Object> settings = Map.of(
                "hibernate.connection.url", url,
                "hibernate.hbm2ddl.auto", "none",
                "hibernate.cache.region.factory_class", "concord");
        SessionFactory instance = closeLater(new Databases().open(settings, Account.class));
        assertThat(balances(instance)).containsOnly(100);
        assertThat(hits(instance)).isTrue();
    }

    @Test
    void theBackgroundThreadsSurviveAnError() {
        Set<String> victims = ConcurrentHashMap.newKeySet();
        victims.addAll(Set.of("concord-hibernate-check", "concord-hibernate-registry"));
        OutageStore failing = new OutageStore(store());
        failing.beforeExecute(_ -> {
            if (victims.removeIf(Thread.currentThread().getName()::startsWith)) {
                throw new OutOfMemoryError("simulated");
            }
        });

        awaitHits(start(Map.of(PREFIX + "store", failing)), 100);
        assertThat(victims).isEmpty();
    }

    @Test
    void anInstanceThatMayCreateNoCacheHasHitsAndClearsAtEachStart() {
        start().close();
        for (String name : List.of(rosterName(), rosterName().replace("instances", "registry"))) {
            store().execute(new ControlCommand.DestroyCache(store().cache(name).id()));
        }
        OutageStore secured = new OutageStore(store());
        secured.beforeExecute(command -> {
            if (command instanceof ControlCommand.CreateCache) {
                throw new RequestRejectedException(RequestRejectedException.Reason.FORBIDDEN, "lacks role 'admin'");
            }
        });
        SessionFactory first = start(Map.of(PREFIX + "store", secured));
        first.inTransaction(session -> session.find(Account.class, 1L).balance++);
        assertThat(balanceOnHit(first)).isEqualTo(101);
        first.close();
        elsewhere("update Account set balance = 5");

        assertThat(balanceOnHit(start(Map.of(PREFIX + "store", secured)))).isEqualTo(5);
    }

    private static int balanceOnHit(SessionFactory instance) {
        eventually().until(() -> hits(instance));
        return balances(instance).getFirst();
    }

    @Test
    void theEntryOfACrashedInstanceKeepsNothing() {
        SessionFactory first = start();
        awaitHits(first, 100);
        long roster = store().cache(rosterName()).id();
        Bytes key = store().keys(roster, ReadLevel.LINEARIZABLE).next();
        Bytes presence = store().get(roster, key, ReadLevel.LINEARIZABLE).value();
        first.close();
        store().execute(new Command.Write(roster, key, Condition.ANY, new Mutation.Put(presence, Expiry.ETERNAL)));
        elsewhere("update Account set balance = 5");

        assertThat(balances(start())).containsOnly(5);
        assertThat(store().get(roster, key, ReadLevel.LINEARIZABLE)).isNull();
    }
}
