package io.concordcache.raft.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.LoadCommand;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.core.Needs;
import io.concordcache.raft.core.ShardCommand;
import io.concordcache.raft.core.SoftLockCommand;
import io.concordcache.raft.core.value.Amendment;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.ClientId;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.LockId;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.PrefixLock;
import io.concordcache.raft.core.value.Role;
import io.concordcache.raft.core.value.Slot;
import io.concordcache.raft.core.value.WriteCheck;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadCounts;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RegionUse;
import io.concordcache.raft.store.RoleUse;
import io.concordcache.raft.store.admin.ShardChange;
import io.concordcache.raft.wire.AdminRequest;
import io.concordcache.raft.wire.CatalogRequest;
import io.concordcache.raft.wire.ChangeCursor;
import io.concordcache.raft.wire.ClusterId;
import io.concordcache.raft.wire.PeerRequest;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.ShardSamples;
import io.concordcache.raft.wire.StatusRequest;
import io.concordcache.raft.wire.StreamRequest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Checks the roles that each command and request requires, and that none is left out. */
class NeedsTest {
    private static final Bytes KEY = Bytes.wrap(new byte[] {1});
    private static final Slot SLOT = new Slot(7, KEY);
    private static final LockId LOCK = new LockId(1, 2);

    private static List<String> needs(Consumer<Needs> of) {
        List<String> told = new ArrayList<>();
        of.accept(new Needs() {
            @Override
            public void role(Role role, long cacheId) {
                told.add(role + " " + cacheId);
            }

            @Override
            public void role(Role role, String cacheName) {
                told.add(role + " " + cacheName);
            }

            @Override
            public void anyRole() {
                told.add("any");
            }

            @Override
            public void cluster() {
                told.add("cluster");
            }

            @Override
            public void membership() {
                told.add("member");
            }

            @Override
            public void whole(Command.Part last) {
                told.add("whole " + last.transfer());
            }
        });
        return told;
    }

    private static Command.Write write(Mutation then, Command.Returning returning) {
        return new Command.Write(7, KEY, Condition.ANY, then, returning, 0);
    }

    private static final Command.Write PUT = write(new Mutation.Put(KEY, Expiry.BY_RULE), Command.Returning.NOTHING);

    private static Map<Command, List<String>> commands() {
        Map<Command, List<String>> all = new LinkedHashMap<>();
        all.put(PUT, List.of("WRITE 7"));
        all.put(write(Mutation.REMOVE, Command.Returning.VALUE_BEFORE), List.of("WRITE 7", "READ 7"));
        all.put(write(Mutation.EVICT, Command.Returning.NOTHING), List.of("WRITE 7"));
        all.put(write(new Mutation.Extend(Expiry.BY_RULE, 0, 0), Command.Returning.NOTHING), List.of("READ 7"));
        all.put(write(new Mutation.Extend(Expiry.ETERNAL, 0, 0), Command.Returning.NOTHING), List.of("WRITE 7"));
        all.put(write(new Mutation.Touch(Expiry.BY_RULE), Command.Returning.NOTHING), List.of("READ 7"));
        all.put(write(new Mutation.Touch(Expiry.after(0)), Command.Returning.NOTHING), List.of("WRITE 7"));
        all.put(new Command.Batch(7, List.of()), List.of("WRITE 7"));
        all.put(new Command.Batch(7, List.of(PUT)), List.of("WRITE 7"));
        all.put(new Command.Clear(7), List.of("WRITE 7"));
        all.put(new ControlCommand.CreateCache(CacheDefinition.named("orders")), List.of("ADMIN orders"));
        CacheDefinition orders = CacheDefinition.named("orders");
        all.put(
                new ControlCommand.CreateCache(Amendment.next(new CacheInfo(7, orders), orders, orders, "an operator")),
                List.of("ADMIN orders"));
        all.put(new ControlCommand.DestroyCache(7), List.of("ADMIN 7"));
        all.put(new ControlCommand.Tick(), List.of("any"));
        all.put(new Command.LockKey(7, KEY, 1), List.of("WRITE 7", "READ 7"));
        all.put(new Command.UnlockKey(7, KEY, 1), List.of("WRITE 7"));
        all.put(new ControlCommand.Register(), List.of("any"));
        all.put(new ControlCommand.RenewLease("m", 1, 1), List.of("member"));
        all.put(
                new SoftLockCommand.SoftLock(LOCK, 1, List.of(SLOT), List.of(8L)),
                List.of("any", "WRITE 7", "WRITE 8"));
        all.put(
                new SoftLockCommand.SoftUnlock(
                        LOCK, List.of(new SoftLockCommand.Fill(SLOT, KEY)), List.of(new Slot(8, KEY))),
                List.of("any", "WRITE 7", "WRITE 8"));
        all.put(
                new SoftLockCommand.SoftLock(
                        LOCK,
                        1,
                        List.of(),
                        List.of(),
                        List.of(new PrefixLock(8, KEY, 0, List.of())),
                        List.of(new WriteCheck(SLOT, false, 1))),
                List.of("any", "WRITE 8", "WRITE 7"));
        all.put(
                new SoftLockCommand.SoftUnlock(
                        LOCK, List.of(), List.of(), List.of(new SoftLockCommand.VersionFloor(SLOT, 1, 1))),
                List.of("any", "WRITE 7"));
        all.put(new LoadCommand.PutFromLoad(SLOT, 1, KEY), List.of("WRITE 7"));
        all.put(new SoftLockCommand.BeginUpdate(7, new LockId(1, 1), 1, true, List.of()), List.of("WRITE 7"));
        all.put(new SoftLockCommand.EndUpdate(7, new LockId(1, 1), true, List.of()), List.of("WRITE 7"));
        all.put(new LoadCommand.FenceLoads(7), List.of("WRITE 7"));
        all.put(new ControlCommand.SetLevel(2), List.of("member"));
        all.put(new LoadCommand.Invalidate(SLOT), List.of("WRITE 7"));
        for (ShardCommand step : ShardSamples.STEPS) {
            all.put(
                    new Command.Sharding(step),
                    List.of(step instanceof ShardCommand.ClearSlots ? "WRITE " + ShardSamples.PARTITION : "cluster"));
        }
        all.put(new Command.Part(5, 0, 2, KEY), List.of("any"));
        all.put(new Command.Part(5, 1, 2, KEY), List.of("any", "whole 5"));
        return all;
    }

    private static Map<Request, List<String>> requests() {
        Map<Request, List<String>> all = new LinkedHashMap<>();
        Member member = Member.parse("a:1");
        all.put(new PeerRequest.Probe(null), List.of());
        all.put(new PeerRequest.Probe(new PeerRequest.PeerIdentity(member, 1, List.of())), List.of());
        all.put(new PeerRequest.Position("a"), List.of("member"));
        all.put(
                new Request.Append(
                        new LogEntry(0, new ClientId(1, 1), 1, 0, List.of(PUT, new ControlCommand.DestroyCache(8))),
                        "a"),
                List.of("WRITE 7", "ADMIN 8"));
        all.put(new Request.Read(7, List.of(KEY), ReadLevel.EVENTUAL, 0), List.of("READ 7"));
        all.put(new Request.ResumableLease("client", 0, 0, new Request.AccessSample(Map.of())), List.of("any"));
        all.put(new Request.ConditionalRead(7, List.of(KEY), List.of(0L), 1, 1), List.of("READ 7"));
        all.put(new Request.AppendAndRead(LogEntry.registration(0), List.of()), List.of("any"));
        all.put(new Request.InvalidationAck(1, 1, false), List.of());
        all.put(new Request.AccessSample(Map.of(7L, List.of(KEY))), List.of("any", "READ 7"));
        all.put(new Request.Fence(), List.of("any"));
        all.put(new CatalogRequest.Caches(), List.of("any"));
        all.put(new CatalogRequest.CachesProbe(7), List.of("any"));
        all.put(new Request.Relay("b:1"), List.of("any"));
        all.put(new StreamRequest.Keys(7, ReadLevel.EVENTUAL, 0), List.of("READ 7"));
        all.put(new StreamRequest.Subscribe(7), List.of("READ 7"));
        all.put(new StreamRequest.Resume(7, null), List.of("READ 7"));
        all.put(new StreamRequest.Watch(List.of(7L)), List.of("member"));
        all.put(new StreamRequest.ReadChanges(7, new ChangeCursor(ClusterId.NONE, 1, 1, 0), null), List.of("member"));
        all.put(new StreamRequest.Progress(7, 12, 1000), List.of("any"));
        all.put(new StatusRequest.Status(), List.of("any"));
        all.put(new StatusRequest.Releases(List.of("m")), List.of("any"));
        all.put(new AdminRequest.AddMember(member), List.of("cluster"));
        all.put(new AdminRequest.RemoveMember("a"), List.of("cluster"));
        all.put(new AdminRequest.Transfer("a"), List.of("cluster"));
        all.put(new Request.Forward(new LogEntry(0, new ClientId(1, 1), 1, 0, List.of(PUT))), List.of("WRITE 7"));
        all.put(new StatusRequest.Memory(), List.of("any"));
        all.put(new StatusRequest.ReportingProbe(Map.of("orders", RegionUse.NONE)), List.of("any", "READ orders"));
        all.put(new StatusRequest.AbsenceCause(7, Bytes.EMPTY), List.of("READ 7"));
        all.put(new PeerRequest.Readiness(7), List.of("member"));
        all.put(new Request.PreferLeader(), List.of("any"));
        all.put(new CatalogRequest.SomeCaches(List.of("orders"), List.of(7L)), List.of("any"));
        all.put(new CatalogRequest.SomeCachesProbe(List.of(7L), 1), List.of("any"));
        all.put(new StatusRequest.Introduction("c", "0.7.0", List.of()), List.of("any"));
        all.put(new StatusRequest.Diagnostics(List.of("m")), List.of("any"));
        all.put(new StatusRequest.Usage(), List.of("member"));
        all.put(
                new StatusRequest.UsageReport(
                        Map.of(7L, ReadCounts.NONE), List.of(new RoleUse("r", "R", 1, Map.of(), 0, 0))),
                List.of("any", "READ 7", "READ r"));
        all.put(new StatusRequest.Activity(), List.of("any"));
        all.put(new CatalogRequest.ServerDefinition("c"), List.of("any"));
        all.put(new AdminRequest.RaiseLevel(2), List.of("cluster"));
        all.put(
                new AdminRequest.ChangeShards(new ShardChange(ShardChange.Kind.ADD, "b", List.of("h:1"), true)),
                List.of("cluster"));
        all.put(new CatalogRequest.Shard(), List.of("any"));
        all.put(new AdminRequest.Export(-7, 1, null), List.of("cluster"));
        all.put(new AdminRequest.Recover(), List.of("cluster"));
        all.put(new AdminRequest.PreviewRecovery(), List.of("cluster"));
        all.put(new AdminRequest.PreviewRemoval("a"), List.of("cluster"));
        all.put(new StreamRequest.OpenStream(new StreamRequest.Backup(), true, null, 1), List.of("cluster"));
        all.put(new StreamRequest.StreamCredit(1), List.of());
        all.put(new StreamRequest.CancelStream(), List.of());
        all.put(new StreamRequest.WatchHistory(), List.of());
        all.put(new PeerRequest.Starting(member), List.of("cluster"));
        all.put(new AdminRequest.ReplaceVoter("a"), List.of("cluster"));
        all.put(new AdminRequest.Snapshot("a"), List.of("cluster"));
        all.put(new StreamRequest.Backup(), List.of("cluster"));
        all.put(new PeerRequest.Fetch(0, -1, -1, 0), List.of("member"));
        all.put(new Request.Token("a token of some length"), List.of());
        return all;
    }

    @Test
    void eachCommandRequiresTheExpectedPermissions() {
        commands()
                .forEach((command, expected) ->
                        assertThat(needs(command::needs)).as(command.toString()).isEqualTo(expected));
        assertThat(kinds(commands().keySet())).isEqualTo(Set.copyOf(ShardSamples.casesOf(Command.class)));
    }

    @Test
    void eachRequestRequiresTheExpectedPermissions() {
        requests()
                .forEach((request, expected) ->
                        assertThat(needs(request::needs)).as(request.toString()).isEqualTo(expected));
        assertThat(kinds(requests().keySet())).isEqualTo(Set.copyOf(ShardSamples.casesOf(Request.class)));
    }

    private static Set<Class<?>> kinds(Set<?> samples) {
        Set<Class<?>> kinds = new LinkedHashSet<>();
        samples.forEach(sample -> kinds.add(sample.getClass()));
        return kinds;
    }

    /** A client with all roles on all caches may send every request except those reserved for members. */
    @Test
    void memberOnlyRequestsAreDeniedToAdministrators() {
        List<Request> all = new ArrayList<>(requests().keySet());
        commands().keySet().stream()
                .filter(command -> !(command instanceof ControlCommand.Register))
                .forEach(command ->
                        all.add(new Request.Append(new LogEntry(0, new ClientId(1, 1), 1, 0, List.of(command)), "")));
        Grants grants = GrantsTest.grants("certificate boss read,write,admin *");
        List<Request> closed = all.stream()
                .filter(request -> GrantsTest.refusal(grants, GrantsTest.certified("boss"), request) != null)
                .toList();
        assertThat(closed)
                .hasSize(8)
                .anyMatch(request -> request instanceof PeerRequest.Position)
                .anyMatch(request -> request instanceof PeerRequest.Fetch)
                .anyMatch(request -> request instanceof Request.Append append
                        && append.entry().commands().get(0) instanceof ControlCommand.RenewLease);
    }
}
