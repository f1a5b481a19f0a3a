package io.concordcache.hibernate.registry;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.store.concurrent.LeaseClock;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One instance's part in the protocol of ADR 61. Its methods block, and throw the store's exceptions. Confined to one thread. */
final class Membership {
    static final Duration RENEWAL = Duration.ofSeconds(20);

    /** How long a member relies on a renewal. Its heartbeat lasts one lock timeout longer, for the commits that begin in this time. */
    static final Duration LEASE = RENEWAL.multipliedBy(3);

    /**
     * What an instance may cache.
     *
     * @param pending the part of its profile that some commit may not invalidate
     * @param untilNanos on the {@link LeaseClock}
     */
    record Grant(Profile pending, long untilNanos) {}

    private final RegistryCache cache;
    private final ForeignInterests foreign;
    private final Duration heartbeatTtl;
    private final Consumer<Set<Target>> invalidator;

    /** What this instance may have failed to invalidate while the others did not wait for it. */
    private final Set<Target> missed = new HashSet<>();

    private @Nullable UUID id;
    private long renewedNanos;

    /** This member's record, as it has last written it. */
    private Roster.@Nullable Member written;

    private Declaration declared = Declaration.EMPTY;
    private Bytes encoded = RegistryCodec.encode(Declaration.EMPTY);

    /** The interests that a registry may have lost, whose owners still rely on their leases. */
    private Profile retained = Profile.EMPTY;

    private long retainedUntilNanos;

    /** @param invalidator also rejects the loads of running transactions */
    Membership(RegistryCache cache, ForeignInterests foreign, Duration lockTimeout, Consumer<Set<Target>> invalidator) {
        this.cache = cache;
        this.foreign = foreign;
        this.invalidator = invalidator;
        heartbeatTtl = LEASE.plus(lockTimeout);
    }

    /**
     * Reads the registry, and makes the next change that is due.
     *
     * @param covered what this instance's writes invalidate by themselves
     * @return null if another step must follow
     */
    @Nullable
    Grant step(Declaration own, Profile covered) {
        if (!own.equals(declared)) {
            encoded = RegistryCodec.encode(own);
            declared = own;
        }
        UUID declaration = RegistryCache.idOf(encoded);
        RegistryCache.Reading reading = cache.read();
        Roster roster = reading.roster();
        Roster.Member listed = id == null ? null : roster.members().get(id);
        boolean isIntact = listed != null && listed.equals(written);
        learn(reading, covered, isIntact);
        boolean isDrained = !foreign.hasOutdatedCommits();
        if (isDrained && !missed.isEmpty()) {
            invalidator.accept(missed);
            missed.clear();
        }

        UUID member = renew(reading);
        Profile pending = pendingOf(reading, declaration);
        if (!pending.isEmpty() && roster.isAcknowledged(declaration, reading.live())) {
            invalidator.accept(pending.targets());
            pending = Profile.EMPTY;
        }
        Roster next = pending.isEmpty() ? roster.establish(declaration) : roster.declare(declaration);
        long earlier = listed != null && isIntact ? listed.acknowledged() : 0;
        Roster.Member state = new Roster.Member(declaration, isDrained ? next.epoch() : earlier);
        next = next.withMember(member, state);
        if (pending.isEmpty()) { // until then, the declarations of former members tell what needs no clear
            Set<UUID> live = new HashSet<>(reading.live());
            live.add(member);
            next = next.retain(live);
        }
        if (next.equals(roster)) {
            written = state;
            return new Grant(pending, renewedNanos + LEASE.toNanos());
        }
        if (cache.replace(reading, next, encoded)) {
            written = state;
        }
        return null;
    }

    /** @param isIntact false if the others may not have waited for this instance, or the registry may have lost some of them */
    private void learn(RegistryCache.Reading reading, Profile covered, boolean isIntact) {
        Profile before = foreign.profile();
        if (!isIntact && written != null) {
            retained = before;
            retainedUntilNanos = System.nanoTime() + LEASE.toNanos();
            written = null;
        } else if (System.nanoTime() - retainedUntilNanos > 0) {
            retained = Profile.EMPTY;
        }
        Profile all = retained.minus(covered);
        for (Declaration each : reading.declarations().values()) {
            if (each.concerns(declared.database())) {
                all = all.plus(each.profile().minus(covered));
            }
        }
        foreign.update(all);
        if (foreign.hasCommitted() && (!isIntact || !reading.live().contains(id))) {
            missed.addAll(all.minus(before).targets());
        }
    }

    /** Returns this member's id, which is a new one if its heartbeat has expired. */
    private UUID renew(RegistryCache.Reading reading) {
        long now = LeaseClock.nanos();
        UUID member = id;
        if (member != null && reading.live().contains(member) && now - renewedNanos < RENEWAL.toNanos() / 2) {
            return member;
        }
        if (member == null || !cache.renew(member, heartbeatTtl)) {
            member = cache.enter(heartbeatTtl);
            id = member;
        }
        renewedNanos = now;
        return member;
    }

    /** Without a roster there is nobody to wait for, and the entries are those of a release that has no registry. */
    private Profile pendingOf(RegistryCache.Reading reading, UUID declaration) {
        if (reading.version() == 0 || reading.roster().isEstablished(declaration)) {
            return Profile.EMPTY;
        }
        Profile pending = declared.profile();
        for (Map.Entry<UUID, Declaration> each : reading.declarations().entrySet()) {
            if (reading.roster().isEstablished(each.getKey()) && each.getValue().reachesWritersOf(declared)) {
                pending = pending.minus(each.getValue().profile());
            }
        }
        return pending;
    }

    /** Spares the others the wait for the heartbeat's expiry, unless a commit is still open. */
    void leave() {
        if (id != null && !foreign.hasCommits()) {
            cache.leave(id);
        }
    }
}
