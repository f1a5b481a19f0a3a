package io.concordcache.raft.lease;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Slot;
import io.concordcache.raft.history.Op;
import io.concordcache.raft.near.Invalidation;
import io.concordcache.raft.near.LeasedNearCache;
import io.concordcache.raft.near.SubLeaseGrant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Extends the {@link LeaseSimulation} with {@link SubLeases} on the members, and clients with {@link LeasedNearCache}.
 * Clients idle, pause between any two steps, are partitioned, restart and switch members; their messages are delayed, lost
 * and reordered. A quarter of the seeds simulate a single node. Entries expire by a replicated clock driven by leaders
 * with skewed clocks, and some commands write all keys.
 *
 * <p>An expiration has the index of the log entry that causes it, so misses are ordered with all other reads.
 */
class SubLeaseSimulation extends LeaseSimulation {
    private static final int CLIENTS = 3;
    private static final long PATIENCE = 10 * MILLI;

    final Random chance;
    final boolean alone;
    private final long longest;
    private final int mostCopies;
    private final List<Server> servers = new ArrayList<>();
    private final List<Client> clients = new ArrayList<>();
    private boolean inPause;

    /** Until then only one key is written, so that no later write hides a missed invalidation of the other. */
    private long quietUntil;

    int copyReads;
    int memberReads;
    int drops;
    int resumptions;
    int revalidations;
    int bulkReads;

    // Committed state, by the replicated clock
    private int looked;
    private long millis;
    private final long[] deadlines = never();
    /** Indexes at which a key expired. */
    private final List<Set<Integer>> expired = List.of(new HashSet<>(), new HashSet<>());

    SubLeaseSimulation(long seed) {
        super(seed, seed % 4 == 0);
        chance = new Random(seed * 0x2545_f491_4f6c_dd1dL);
        alone = members.size() == 1;
        longest = (20 + chance.nextInt(100)) * MILLI;
        mostCopies = 1 + chance.nextInt(3);
        for (SimulatedMember member : members) {
            servers.add(new Server(member, false));
        }
        for (int i = 0; i < CLIENTS; i++) {
            Client client = new Client(i);
            clients.add(client);
            at(chance.nextInt((int) (10 * MILLI)), () -> read(client));
        }
        at(100 * MILLI, this::clientFault);
    }

    @Override
    long end() {
        return 1_200 * MILLI;
    }

    /** Fewer member faults, so that clients sometimes hold leases; they have faults of their own. */
    @Override
    long faultsWithin() {
        return 250 * MILLI;
    }

    // Protocol steps of members and clients

    /** Returns the highest index that a member may acknowledge. */
    long confirmed(Server server, int matched) {
        return server.subLeases.confirmed(server.member.clock());
    }

    /** Returns how long clients may rely on a member's lease. */
    long left(SimulatedMember member, long at) {
        if (alone) {
            return member.isStopping ? 0 : Long.MAX_VALUE;
        }
        return member.leases.remainingNanos(at);
    }

    boolean looksAtItsOwn() {
        return true;
    }

    boolean isSettled(SimulatedMember member, int key, boolean absent) {
        return member.leases.isSettled(CACHE, KEY[key], absent);
    }

    List<Invalidation> appending(SubLeases subLeases, int index, Entry entry, long at) {
        return subLeases.appending(index, entry.millis(), entry.commands(), at);
    }

    List<Invalidation> replacing(SubLeases subLeases, int last, long at) {
        return subLeases.replacing(last, at);
    }

    List<Invalidation> callBack(SubLeases subLeases, long at) {
        return subLeases.revokeAll(at);
    }

    boolean mayGiveBack(Server server) {
        return server.subLeases.allLeasesEnded(server.member.clock());
    }

    /** A member restarts, and may have granted leases before. */
    void forgot(SubLeases subLeases, long at) {
        subLeases.awaitEarlierLeases(longest, at);
    }

    /** Returns whether a client may cache the result of a read. */
    boolean keep(Server server, long lease, int key, int applied, long expiresAtMillis) {
        return server.subLeases.tryRegister(
                lease, new Slot(CACHE, KEY[key]), applied, expiresAtMillis, server.member.clock());
    }

    /** Returns the near-cache entry that serves a read started at this time, or null. */
    LeasedNearCache.@Nullable CachedRead<Integer> copy(Client client, int key, long began) {
        return client.cache.get(KEY[key], began);
    }

    void granted(Client client, LeasedNearCache.LeaseRequest ask, SubLeaseGrant granted) {
        client.copies.granted(ask, granted, client.clock());
    }

    SubLeaseGrant renew(Server server, String client, long lease) {
        return server.subLeases.renew(client, lease, server.member.clock());
    }

    /** Returns whether an unverified entry may serve again, now that the member has reported this version. */
    boolean isUnchanged(int known, int found) {
        return known == found;
    }

    /** Starts the load of a key whose response has already arrived. */
    LeasedNearCache.@Nullable Load beginAfter(Client client, int key, long lease, long sequence) {
        return client.cache.beginAfter(KEY[key], lease, sequence);
    }

    /** Returns the near-cache entries of all keys, or null. */
    @Nullable
    List<LeasedNearCache.CachedRead<Integer>> copies(Client client) {
        return client.cache.getAll(List.of(KEY), client::clock);
    }

    void loaded(Client client, int key, LeasedNearCache.Load load, int found) {
        client.cache.loaded(load, found);
    }

    /** A client applies an invalidation, and then acknowledges it. */
    void drop(Client client, Invalidation drop, Consumer<Boolean> answer) {
        boolean served = client.copies.drop(drop);
        answer.accept(served);
    }

    // Members

    private Server server(SimulatedMember member) {
        return servers.get(member.id);
    }

    final class Server {
        final SimulatedMember member;
        final SubLeases subLeases;
        /** The marker on disk: whether this member may have granted leases. */
        private boolean hasGranted;
        /** The latest leader time in the log, applied or not. */
        private long seenMillis;

        private @Nullable SimulatedMember leader;
        private int term;
        private int matched;
        private int readyIn;

        Server(SimulatedMember member, boolean hasGranted) {
            this.member = member;
            this.hasGranted = hasGranted;
            subLeases =
                    new SubLeases(at -> left(member, at), chance.nextLong(), longest, mostCopies, member.log.size());
            member.log.forEach(entry -> seenMillis = Math.max(seenMillis, entry.millis()));
            if (hasGranted) {
                forgot(subLeases, member.clock());
            }
        }

        void tell(List<Invalidation> all) {
            for (Invalidation drop : all) {
                drops++;
                Client client = clients.get(drop.client().charAt(1) - '0');
                client.hears(
                        this,
                        () -> drop(
                                client,
                                drop,
                                served -> client.tells(this, () -> {
                                    subLeases.acknowledge(drop.lease(), drop.number(), served);
                                    saysMore();
                                })));
            }
            if (!all.isEmpty()) {
                long end = subLeases.nanosUntilNextExpiry(member.clock());
                if (end > 0) {
                    member.at(now + (long) (end * (1 + 2 * ReadLeases.RATE_BOUND)), this::saysMore);
                }
            }
        }

        /** Acknowledges the indexes that are no longer held back. */
        private void saysMore() {
            SimulatedMember to = leader;
            if (member.leads > 0) {
                member.stabilize();
            } else if (to != null && member.currentTerm == term) {
                int of = term;
                int said = (int) Math.min(matched, confirmed(this, matched));
                message(member, to, () -> to.matched(member, of, said));
            }
        }

        // Client reads

        private void grant(Client client, String name, LeasedNearCache.LeaseRequest ask) {
            SubLeaseGrant granted = renew(this, name, ask.lease());
            hasGranted |= granted.lease() != SubLeaseGrant.NO_LEASE && !member.isStopping;
            client.hears(this, () -> {
                boolean hadLapsed = !client.copies.isLeasedAt(client.clock());
                SubLeaseSimulation.this.granted(client, ask, granted);
                if (hadLapsed && granted.lease() == ask.lease() && client.copies.isLeasedAt(client.clock())) {
                    resumptions++;
                }
                Invalidation surplus = granted.surplus();
                if (surplus != null) {
                    client.tells(this, () -> subLeases.acknowledge(surplus.lease(), surplus.number(), true));
                }
            });
        }

        private boolean mayRead(int key) {
            return alone
                    ? member.leads > 0 && readyIn == member.leads
                    : member.leases.mayRead(CACHE, KEY[key], member.clock());
        }

        /** Reads a key for a caller; under this lease if a client wants to cache it. */
        void read(int key, long lease, Answer answer) {
            after(member, pause(), () -> {
                if (mayRead(key)) {
                    after(member, pause(), () -> find(key, lease, answer));
                } else if (!alone && chance.nextInt(4) == 0) {
                    member.readByQuorum(() -> find(key, lease, answer));
                }
            });
        }

        private void find(int key, long lease, Answer answer) {
            int applied = member.applied;
            int value = member.registers[key];
            long deadline = member.deadlines[key];
            boolean absent = !isWritten(member, key, value);
            after(member, pause(), () -> {
                if (deadline > seenMillis && SubLeaseSimulation.this.isSettled(member, key, absent)) {
                    boolean mayKeep = lease != SubLeaseGrant.NO_LEASE && keep(this, lease, key, applied, deadline);
                    answer.found(value, mayKeep);
                }
            });
        }
    }

    private void after(SimulatedMember member, long pause, Runnable action) {
        if (pause > 0) {
            member.at(now + pause, action);
        } else {
            action.run();
        }
    }

    /** Returns whether the key has a value, rather than only the index at which one expired. */
    private static boolean isWritten(SimulatedMember member, int key, int value) {
        int written = value == 0 ? -1 : member.log.get(value - 1).key();
        return written == key || written == ALL;
    }

    interface Answer {
        void found(int value, boolean mayKeep);
    }

    @Override
    void afterDelegatedLeases(SimulatedMember member, Runnable release) {
        server(member).tell(callBack(server(member).subLeases, member.clock()));
        awaitEnd(member, release);
    }

    private void awaitEnd(SimulatedMember member, Runnable release) {
        if (mayGiveBack(server(member))) {
            server(member).hasGranted = false;
            release.run();
        } else {
            member.at(now + 5 * MILLI, () -> awaitEnd(member, release));
        }
    }

    @Override
    void checkAcknowledged(int key, int index) {
        super.checkAcknowledged(key, index);
        boolean wasInPause = inPause;
        inPause = true; // the check takes no time
        for (Client client : clients) {
            LeasedNearCache.CachedRead<Integer> copy = copy(client, key, client.clock());
            if (copy != null && copy.entry() < index) {
                wouldServe(client.name(), copy.entry(), index);
            }
        }
        inPause = wasInPause;
    }

    @Override
    void appending(SimulatedMember member, int index, Entry entry) {
        Server server = server(member);
        server.seenMillis = Math.max(server.seenMillis, entry.millis());
        if (member.leads == 0 || looksAtItsOwn()) {
            server.tell(appending(server.subLeases, index, entry, member.clock()));
        }
    }

    @Override
    int answers(SimulatedMember member, SimulatedMember leader, int of, int matched) {
        Server server = server(member);
        server.leader = leader;
        server.matched = of == server.term ? Math.max(server.matched, matched) : matched;
        server.term = of;
        return (int) Math.min(matched, confirmed(server, matched));
    }

    @Override
    int stableHere(SimulatedMember member) {
        return (int) Math.min(member.applied, confirmed(server(member), member.applied));
    }

    @Override
    void replaced(SimulatedMember member, int last) {
        Server server = server(member);
        member.log.forEach(entry -> server.seenMillis = Math.max(server.seenMillis, entry.millis()));
        server.tell(replacing(server.subLeases, last, member.clock()));
    }

    @Override
    void restarted(SimulatedMember member, boolean wasGraceful) {
        Server before = server(member);
        before.readyIn = 0;
        before.leader = null;
        if (!wasGraceful && chance.nextBoolean()) {
            return; // only the server within the process restarted, so it remembers its leases
        }
        Server server = new Server(member, before.hasGranted);
        servers.set(member.id, server);
        for (Client client : clients) {
            if (client.server == before) {
                client.server = server;
                if (chance.nextBoolean()) { // otherwise it does not notice
                    client.at(now + pause(), client::reconnect);
                }
            }
        }
    }

    @Override
    void ready(SimulatedMember member) {
        server(member).readyIn = member.leads;
    }

    @Override
    boolean wantsLease(SimulatedMember member) {
        return !alone;
    }

    @Override
    long millis(SimulatedMember member) {
        return now / MILLI + 7L * member.id;
    }

    @Override
    Written writes(int key) {
        if (recorder != null) {
            return super.writes(key); // the external checker does not model expiry
        }
        if (now < quietUntil) {
            return super.writes(0);
        }
        int kind = chance.nextInt(20);
        if (kind == 0) {
            return new Written(ALL, Expiry.NEVER, List.of(new Command.Clear(CACHE)));
        } else if (kind == 1) {
            return new Written(ALL, Expiry.NEVER, List.of(new Command.Part(1, 1, 2, Bytes.EMPTY)));
        }
        Written written = super.writes(key);
        return kind < 10 ? new Written(key, 1 + chance.nextInt(40), written.commands()) : written;
    }

    @Override
    void reads(SimulatedMember member, int key) {
        if (chance.nextInt(3) > 0) {
            return; // clients read more
        }
        PendingRead asked = asked(key);
        server(member).read(key, SubLeaseGrant.NO_LEASE, (found, mayKeep) -> {
            memberReads++;
            returned(member.name(), asked, found);
        });
    }

    @Override
    void returned(String name, PendingRead asked, int found) {
        if (recorder != null && found <= committed.size()) {
            recorder.add(Op.begun(name, Op.Kind.GET, "k" + asked.key(), asked.began())
                    .ended(now, Op.Outcome.OK)
                    .with(
                            "found",
                            found == 0
                                    ? ""
                                    : found + "." + committed.get(found - 1).term()));
        }
        super.returned(name, asked, found);
    }

    @Override
    boolean isCommitted(int key, int found) {
        for (; looked < committed.size(); looked++) {
            Entry entry = committed.get(looked);
            millis = Math.max(millis, entry.millis());
            for (int i = 0; i < KEYS; i++) {
                if (entry.key() == i || entry.key() == ALL) {
                    deadlines[i] = entry.deadline(millis);
                } else if (deadlines[i] <= millis) {
                    deadlines[i] = Expiry.NEVER;
                    expired.get(i).add(looked + 1);
                }
            }
        }
        return super.isCommitted(key, found)
                || (found <= looked && committed.get(found - 1).key() == ALL)
                || expired.get(key).contains(found);
    }

    // Clients

    final class Client {
        private final int id;
        private final double rate = 1 + (chance.nextDouble() * 2 - 1) * ReadLeases.RATE_BOUND;
        private final long offset = chance.nextLong() >> 2;
        final PausingMap map = new PausingMap(this);
        LeasedNearCache copies = new LeasedNearCache(PATIENCE);
        LeasedNearCache.CacheView<Integer> cache = copies.open(CACHE, map);
        Server server;
        private int connection;
        private int life;
        private int names;
        private long pausedUntil;
        private long cutUntil;
        private long idleUntil;

        Client(int id) {
            this.id = id;
            this.server = servers.get(id % servers.size());
        }

        /** Changes with each new lease, because a slow client would otherwise get none for most of the run. */
        String name() {
            return "c" + id + "." + names;
        }

        long clock() {
            return offset + (long) (rate * now);
        }

        void at(long time, Runnable action) {
            int of = life;
            SubLeaseSimulation.this.at(time, () -> {
                if (life == of && pausedUntil > now) {
                    at(pausedUntil, action);
                } else if (life == of) {
                    action.run();
                }
            });
        }

        private long delay(Server other) {
            if (cutUntil > now || other.member.isCut() || chance.nextInt(200) == 0) {
                return -1;
            }
            return chance.nextInt(chance.nextInt(20) == 0 ? (int) (40 * MILLI) : (int) (MILLI / 2));
        }

        /** Delivers an invalidation from the member over the current connection. */
        void hears(Server from, Runnable action) {
            int over = connection;
            long delay = delay(from);
            if (delay >= 0 && from == server) {
                at(now + delay, () -> {
                    if (over == connection && cutUntil <= now) {
                        action.run();
                    }
                });
            }
        }

        void tells(Server to, Runnable action) {
            long delay = delay(to);
            if (delay >= 0) {
                to.member.at(now + delay, () -> {
                    if (!to.member.isCut() && to == server(to.member)) {
                        action.run();
                    }
                });
            }
        }

        void reconnect() {
            connect(server);
        }

        void connect(Server next) {
            Server before = server;
            long ended = copies.abandonLease();
            connection++;
            server = next;
            if (chance.nextBoolean()) {
                tells(before, () -> {
                    before.subLeases.releaseLease(ended);
                    before.saysMore();
                });
            }
        }

        void restart() {
            life++;
            connection++;
            map.clear();
            copies = new LeasedNearCache(PATIENCE);
            cache = copies.open(CACHE, map);
            read(this);
        }
    }

    /** A map whose readers sometimes pause just before a lookup. */
    @SuppressWarnings("serial") // never serialized
    final class PausingMap extends ConcurrentHashMap<Bytes, LeasedNearCache.CachedRead<Integer>> {
        private final Client client;

        PausingMap(Client client) {
            this.client = client;
        }

        @Override
        public LeasedNearCache.@Nullable CachedRead<Integer> get(Object key) {
            rest(client);
            return peek(key);
        }

        LeasedNearCache.@Nullable CachedRead<Integer> peek(Object key) {
            return super.get(key);
        }
    }

    /** Pauses this thread or the whole client in the middle of a step, while everything else continues. */
    void rest(Client client) {
        if (!inPause && chance.nextInt(30) == 0) {
            inPause = true;
            long until = Math.min(end(), now + chance.nextInt((int) (2 * longest)));
            if (chance.nextBoolean()) {
                client.pausedUntil = Math.max(client.pausedUntil, until);
            }
            runUntil(until);
            inPause = false;
        }
    }

    private void read(Client client) {
        // First, so that other threads of the client read while this one pauses.
        client.at(Math.max(now, client.idleUntil) + chance.nextInt((int) (4 * MILLI)), () -> read(client));
        if (chance.nextInt(150) == 0) {
            client.idleUntil = now + chance.nextInt((int) (2 * longest));
        }
        int key = chance.nextInt(KEYS);
        PendingRead asked = asked(key);
        long began = client.clock();
        Runnable look = () -> {
            LeasedNearCache.LeaseRequest ask = client.copies.nextLeaseRequest(client.clock());
            if (ask != null) {
                Server server = client.server;
                client.names += ask.lease() == SubLeaseGrant.NO_LEASE ? 1 : 0;
                String name = client.name();
                client.tells(server, () -> server.grant(client, name, ask));
            }
            if (chance.nextInt(4) == 0) {
                readAll(client);
            }
            LeasedNearCache.CachedRead<Integer> copy = copy(client, key, began);
            Integer value = copy == null ? null : copy.entry();
            if (value != null) {
                copyReads++;
                returned(client.name(), asked, value);
            } else {
                load(client, key, asked);
                if (!client.cache.nextUnverified(KEYS, Long.MAX_VALUE).isEmpty() || chance.nextInt(8) == 0) {
                    revalidate(client, 1 - key);
                }
            }
        };
        if (chance.nextInt(8) == 0) {
            client.at(now + pause(), look);
        } else {
            look.run();
        }
    }

    /** Reads all keys from the near cache, and checks that the log had these values at one index. */
    private void readAll(Client client) {
        List<PendingRead> asked = List.of(asked(0), asked(1));
        List<LeasedNearCache.CachedRead<Integer>> copies = copies(client);
        if (copies == null) {
            return;
        }
        bulkReads++;
        int newest = Math.max(copies.get(0).entry(), copies.get(1).entry());
        for (int key = 0; key < KEYS; key++) {
            int found = copies.get(key).entry();
            returned(client.name(), asked.get(key), found);
            for (int index = found + 1; index <= newest; index++) {
                if (isCommitted(key, index)) {
                    violation = client.name() + " returned " + found + " together with " + newest + ", at " + now;
                }
            }
        }
    }

    /** Revalidates an entry without its value: like a read, or like the read that follows a write in one request. */
    private void revalidate(Client client, int key) {
        LeasedNearCache.Load load = client.cache.begin(KEY[key]);
        Server server = client.server;
        if (load == null) {
            return;
        }
        client.tells(
                server,
                () -> server.read(key, load.lease(), (found, mayKeep) -> {
                    long sequence = server.subLeases.sequence();
                    client.hears(server, () -> {
                        LeasedNearCache.CachedRead<Integer> known = client.map.peek(KEY[key]);
                        if (mayKeep && known != null && isUnchanged(known.entry(), found)) {
                            revalidations++;
                            loaded(client, key, load, known.entry());
                        } else if (mayKeep) {
                            client.cache.written(KEY[key], found);
                            LeasedNearCache.Load late = beginAfter(client, key, load.lease(), sequence);
                            if (late != null) {
                                client.cache.loaded(late, found);
                            }
                        }
                    });
                }));
    }

    private void load(Client client, int key, PendingRead asked) {
        LeasedNearCache.Load load = client.cache.begin(KEY[key]);
        Server server = client.server;
        client.tells(
                server,
                () -> server.read(
                        key,
                        load == null ? SubLeaseGrant.NO_LEASE : load.lease(),
                        (found, mayKeep) -> client.hears(server, () -> {
                            memberReads++;
                            if (load != null && mayKeep) {
                                loaded(client, key, load, found);
                            }
                            returned(client.name(), asked, found);
                        })));
    }

    private void clientFault() {
        Client client = clients.get(chance.nextInt(CLIENTS));
        switch (chance.nextInt(8)) {
            case 0, 1 -> client.pausedUntil = now + chance.nextInt((int) (2 * longest));
            case 2, 3 -> client.cutUntil = now + chance.nextInt((int) (2 * longest));
            case 4 -> client.at(now, client::reconnect);
            case 5, 6 -> client.at(now, () -> client.connect(servers.get(chance.nextInt(servers.size()))));
            default -> client.restart();
        }
        // Additional faults that truncate or replace a log
        if (chance.nextInt(3) == 0) {
            elect();
        } else if (chance.nextBoolean()) {
            any().install(leader());
        } else if (!alone && chance.nextBoolean()) { // a member misses entries while its client's lease has lapsed
            SimulatedMember member = client.server.member;
            member.cutUntil = now + 2 * LEASE_MILLIS * MILLI;
            client.idleUntil = member.cutUntil;
            at(member.cutUntil, () -> {
                member.install(leader());
                quietUntil = now + 2 * LEASE_MILLIS * MILLI;
            });
        }
        at(now + chance.nextInt((int) (200 * MILLI)), this::clientFault);
    }
}
