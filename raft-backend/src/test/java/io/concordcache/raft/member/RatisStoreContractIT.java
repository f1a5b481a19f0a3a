package io.concordcache.raft.member;

import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.CacheStoreContract;

/** Runs the store contract against the embedded member. */
class RatisStoreContractIT extends CacheStoreContract {
    @Override
    protected CacheStore open() {
        return MemberStore.start(MemberSettings.memory());
    }
}
