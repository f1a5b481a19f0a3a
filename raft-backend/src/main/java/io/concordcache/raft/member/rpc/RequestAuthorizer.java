package io.concordcache.raft.member.rpc;

import io.concordcache.raft.access.AccessFileWatcher;
import io.concordcache.raft.access.AuditLog;
import io.concordcache.raft.access.Grants;
import io.concordcache.raft.core.CacheState;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.Needs;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.member.admin.AuditFormatter;
import io.concordcache.raft.member.read.ReadConsistency;
import io.concordcache.raft.member.replica.Replica;
import io.concordcache.raft.ratis.link.Caller;
import io.concordcache.raft.ratis.link.MemberAuthenticator;
import io.concordcache.raft.ratis.statemachine.RatisStateMachine;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.RequestRejectedException.Reason;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.store.admin.ConcordRelease;
import io.concordcache.raft.wire.AdminRequest;
import io.concordcache.raft.wire.PeerRequest;
import io.concordcache.raft.wire.Request;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes requests: members may do everything, other callers what they are granted. Without an access file, every
 * request is allowed. Thread-safe.
 */
public final class RequestAuthorizer {
    private final @Nullable AccessFileWatcher access;
    private final MemberAuthenticator members;
    private final Replica replica;
    private final ReadConsistency consistency;

    /** @param access null to allow every request */
    public RequestAuthorizer(
            @Nullable AccessFileWatcher access,
            MemberAuthenticator members,
            Replica replica,
            ReadConsistency consistency) {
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
    void authorize(Request request, Caller caller) {
        if (access == null) {
            return;
        }
        try {
            if (request instanceof PeerRequest.Position) {
                require(caller, request);
            } else if (!caller.isMember(members)) {
                require(access, caller, request, new BlockingCacheLookup(replica.stateMachine()));
            }
        } catch (StoreException e) {
            String what = AuditFormatter.describe(request);
            if (what != null) {
                audit(caller, what, AuditFormatter.failed(e));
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
            require(access, caller, request, new LocalCacheLookup(replica.stateMachine()));
        }
    }

    private void require(AccessFileWatcher by, Caller caller, Request request, LocalCacheLookup known) {
        try {
            by.grants().require(caller.identity(), request, known);
        } catch (RequestRejectedException e) {
            members.refused();
            throw e;
        }
    }

    /**
     * Refuses the timestamps of query spaces to a client that ignores query guards, so that it serves no query result. Must follow the read, which
     * has waited for a change of the feature level.
     *
     * @throws RequestRejectedException if the response must not be sent
     */
    void requireGuardsAfter(Request request, Caller caller) {
        if (caller.client().checksGuards()) {
            return;
        }
        CacheState state = replica.state();
        CacheInfo cache = switch (request) {
            case Request.Read read -> state.cache(read.cacheId());
            case Request.ConditionalRead read -> state.cache(read.cacheId());
            default -> null;
        };
        if (cache != null
                && state.level() >= FeatureLevel.QUERY_GUARDS
                && CacheDefinition.isTimestampsRegion(cache.definition().name())) {
            throw new RequestRejectedException(
                    Reason.FORBIDDEN,
                    "the store is at feature level " + state.level()
                            + ", at which release 0.7.0 would serve stale query"
                            + " results; upgrade this application to Concord " + ConcordRelease.VERSION
                            + " to cache queries again");
        }
    }

    /** Returns whether the caller is a member, or has the role to become one. */
    boolean mayJoin(Caller caller, Member as) {
        try {
            require(caller, new AdminRequest.AddMember(as));
            return true;
        } catch (StoreException e) {
            return false;
        }
    }

    /** Returns whether the caller is a member, or has the access role {@code admin} for the whole cluster. */
    boolean isAdmin(Caller caller) {
        if (access == null || caller.isMember(members)) {
            return true;
        }
        try {
            access.grants().require(caller.identity(), Needs::cluster);
            return true;
        } catch (RequestRejectedException e) {
            return false;
        }
    }

    /** Returns the caller's name for logs. */
    String name(Caller caller) {
        return access == null
                ? caller.identity().peer().toString()
                : access.grants().name(caller.identity());
    }

    /** Writes the result of a caller's action to the audit log. */
    void audit(Caller caller, String what, String result) {
        AuditLog.log(name(caller), caller.address(), what, result);
    }

    /** Looks caches up in the local replica. */
    private static class LocalCacheLookup implements Grants.CacheLookup {
        private final RatisStateMachine machine;

        LocalCacheLookup(RatisStateMachine machine) {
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
    private final class BlockingCacheLookup extends LocalCacheLookup {
        BlockingCacheLookup(RatisStateMachine machine) {
            super(machine);
        }

        @Override
        public @Nullable CacheInfo cache(long cacheId) {
            CacheInfo known = super.cache(cacheId);
            return known == null && existsAfterCatchUp(cacheId) ? super.cache(cacheId) : known;
        }

        private boolean existsAfterCatchUp(long cacheId) {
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
