package io.concordcache.raft.member.rpc;

import io.concordcache.raft.access.Access;
import io.concordcache.raft.access.AuditLog;
import io.concordcache.raft.access.Grants;
import io.concordcache.raft.core.CacheInfo;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.member.admin.AuditFormatter;
import io.concordcache.raft.member.read.ReadConsistency;
import io.concordcache.raft.member.replica.Replica;
import io.concordcache.raft.ratis.link.Caller;
import io.concordcache.raft.ratis.link.MemberCheck;
import io.concordcache.raft.ratis.statemachine.RatisStateMachine;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.RequestRejectedException.Reason;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.wire.Request;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes requests: members may do everything, other callers what they are granted. Without an access file, every
 * request is allowed. Thread-safe.
 */
public final class RequestAuthorizer {
    private final @Nullable Access access;
    private final MemberCheck members;
    private final Replica replica;
    private final ReadConsistency consistency;

    /** @param access null to allow every request */
    public RequestAuthorizer(
            @Nullable Access access, MemberCheck members, Replica replica, ReadConsistency consistency) {
        this.access = access;
        this.members = members;
        this.replica = replica;
        this.consistency = consistency;
    }

    /**
     * Authorizes a request, and audits the refusal of an administrative one. Waits for a cache that this replica has
     * not applied yet, unless the request must not block.
     *
     * @throws RequestRejectedException if it is refused
     * @throws StoreUnavailableException if that cannot be determined yet
     */
    void pass(Request request, Caller caller) {
        if (access == null) {
            return;
        }
        try {
            if (request instanceof Request.Position) {
                require(caller, request);
            } else if (!caller.isMember(members)) {
                require(access, caller, request, new Patient(replica.stateMachine()));
            }
        } catch (StoreException e) {
            String what = AuditFormatter.what(request);
            if (what != null) {
                tell(caller, what, AuditFormatter.failed(e));
            }
            throw e;
        }
    }

    /**
     * Authorizes a request against the caches that this member knows, without blocking.
     *
     * @throws RequestRejectedException if it is refused, or names a cache that is not known here
     * @throws StoreUnavailableException if that cannot be determined yet
     */
    void require(Caller caller, Request request) {
        if (access != null && !caller.isMember(members)) {
            require(access, caller, request, new Known(replica.stateMachine()));
        }
    }

    private void require(Access by, Caller caller, Request request, Known known) {
        try {
            by.grants().require(caller.who(), request, known);
        } catch (RequestRejectedException e) {
            members.refused();
            throw e;
        }
    }

    /** Returns whether the caller is a member, or has the role to become one. */
    boolean mayJoin(Caller caller, Member as) {
        try {
            require(caller, new Request.AddMember(as));
            return true;
        } catch (StoreException e) {
            return false;
        }
    }

    /** Returns the caller's name for logs. */
    String name(Caller caller) {
        return access == null ? caller.who().peer().toString() : access.grants().name(caller.who());
    }

    /** Writes the result of a caller's action to the audit log. */
    void tell(Caller caller, String what, String result) {
        AuditLog.tell(name(caller), caller.address(), what, result);
    }

    /** Looks caches up in the local replica. */
    private static class Known implements Grants.Caches {
        private final RatisStateMachine machine;

        Known(RatisStateMachine machine) {
            this.machine = machine;
        }

        @Override
        public @Nullable CacheInfo cache(long cacheId) {
            return machine.state().cache(cacheId);
        }

        @Override
        public @Nullable Command completedBy(Command.Part last) {
            return LogEntryValidator.completedBy(machine, last);
        }
    }

    /** Catches up with the cluster if a cache is not in the local replica. */
    private final class Patient extends Known {
        Patient(RatisStateMachine machine) {
            super(machine);
        }

        @Override
        public @Nullable CacheInfo cache(long cacheId) {
            CacheInfo known = super.cache(cacheId);
            return known == null && comesToExist(cacheId) ? super.cache(cacheId) : known;
        }

        private boolean comesToExist(long cacheId) {
            try {
                consistency.checkExists(cacheId);
                return true;
            } catch (RequestRejectedException e) {
                if (e.reason() == Reason.NO_SUCH_CACHE) {
                    return false;
                }
                throw e;
            }
        }
    }
}
