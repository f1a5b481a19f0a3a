package io.concordcache.raft.member;

import io.concordcache.raft.node.MemberFactory;
import io.concordcache.raft.ratis.link.NettyThreadLocals;
import io.concordcache.raft.ratis.link.RatisTimers;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.CacheStore;

/** Starts members on Ratis. */
public final class RatisMemberFactory implements MemberFactory {
    /** An application that is only a client does not load Netty. */
    private volatile boolean isUsed;

    @Override
    public CacheStore start(MemberSettings settings) {
        isUsed = true;
        return MemberStore.start(settings);
    }

    @Override
    public void releaseThreadLocals() {
        if (isUsed) {
            NettyThreadLocals.release();
        }
    }

    @Override
    public void stopTimers() {
        if (isUsed) {
            RatisTimers.stop();
        }
    }

    @Override
    public boolean isTimer(Thread thread) {
        return isUsed && RatisTimers.isTimer(thread);
    }
}
