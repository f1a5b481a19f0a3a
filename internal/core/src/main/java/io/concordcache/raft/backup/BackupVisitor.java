package io.concordcache.raft.backup;

import io.concordcache.raft.core.StateView;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.ClientId;
import io.concordcache.raft.core.value.Outcome;
import java.util.List;

/** Visits the caches and entries of a backup, and skips sessions, leases, transfers and locks. */
abstract class BackupVisitor implements StateView.Visitor<RuntimeException> {
    @Override
    public void session(ClientId client, long acknowledged, long usedAtMillis) {}

    @Override
    public void outcomes(ClientId client, long sequence, List<List<Outcome>> outcomes) {}

    @Override
    public void lease(String holder, long millis) {}

    @Override
    public void transferPart(long id, int count, long deadlineMillis, Bytes content) {}

    @Override
    public void lock(long cacheId, Bytes key, long token, long deadlineMillis) {}
}
