package io.concordcache.raft.wire;

import io.concordcache.raft.core.Needs;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.admin.ShardChange;
import org.jspecify.annotations.Nullable;

/** A request that administers the cluster: its members, leader, snapshots, feature level and shards. */
public sealed interface AdminRequest extends Request {

    record AddMember(Member member) implements AdminRequest {
        @Override
        public void needs(Needs needs) {
            needs.cluster();
        }
    }

    record RemoveMember(String id) implements AdminRequest {
        @Override
        public void needs(Needs needs) {
            needs.cluster();
        }
    }

    /** Requests a {@link Response.Preview} of {@link RemoveMember}, or its refusal. Changes nothing. */
    record PreviewRemoval(String id) implements AdminRequest {
        @Override
        public void needs(Needs needs) {
            needs.cluster();
        }
    }

    /** Replaces this voter with a learner. Rejected if the cluster would have fewer voters afterwards. */
    record ReplaceVoter(String id) implements AdminRequest {
        @Override
        public void needs(Needs needs) {
            needs.cluster();
        }
    }

    /** Recovers from quorum loss by continuing without the unreachable members. */
    record Recover() implements AdminRequest {
        @Override
        public void needs(Needs needs) {
            needs.cluster();
        }
    }

    /** Requests a {@link Response.Preview} of {@link Recover}, or its refusal. Changes nothing. */
    record PreviewRecovery() implements AdminRequest {
        @Override
        public void needs(Needs needs) {
            needs.cluster();
        }
    }

    /** Transfers leadership to this member, or preferably to one that has caught up if the id is empty. */
    record Transfer(String id) implements AdminRequest {
        @Override
        public void needs(Needs needs) {
            needs.cluster();
        }
    }

    /** Makes this member take a snapshot, or all members if the id is empty. */
    record Snapshot(String id) implements AdminRequest {
        @Override
        public void needs(Needs needs) {
            needs.cluster();
        }
    }

    /** Raises the feature level to the target, if all members support it. */
    record RaiseLevel(int target) implements AdminRequest {
        @Override
        public void needs(Needs needs) {
            needs.cluster();
        }
    }

    /** Asks a server of the home shard to check and make a change. The response is {@link Response.ShardEffects}. */
    record ChangeShards(ShardChange change) implements AdminRequest {
        @Override
        public void needs(Needs needs) {
            needs.cluster();
        }
    }

    /** Requests the next {@link Response.Exported} chunk of a move; see {@link io.concordcache.raft.core.ShardLedger#export}. */
    record Export(long partitionId, long move, @Nullable Bytes after) implements AdminRequest {
        @Override
        public void needs(Needs needs) {
            needs.cluster();
        }
    }
}
