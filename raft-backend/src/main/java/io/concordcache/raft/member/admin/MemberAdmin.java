package io.concordcache.raft.member.admin;

import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.link.MemberChannels;
import io.concordcache.raft.link.NotSentException;
import io.concordcache.raft.link.ResponseMapper;
import io.concordcache.raft.member.memory.PeerDataLimits;
import io.concordcache.raft.member.replica.MemberSnapshots;
import io.concordcache.raft.member.replica.Replica;
import io.concordcache.raft.member.replica.ReplicaSupervisor;
import io.concordcache.raft.membership.AdmissionPolicy;
import io.concordcache.raft.membership.Membership;
import io.concordcache.raft.ratis.RatisMember;
import io.concordcache.raft.ratis.lease.ClientLeaseManager;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.ClusterAdmin;
import io.concordcache.raft.store.ClusterStatus;
import io.concordcache.raft.store.ClusterStatus.MemberStatus;
import io.concordcache.raft.store.ClusterStatus.Role;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.MemoryUse;
import io.concordcache.raft.store.OutcomeUnknownException;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.RequestRejectedException.Reason;
import io.concordcache.raft.store.RoleUse;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.store.admin.ConcordRelease;
import io.concordcache.raft.store.admin.MemberDiagnostics;
import io.concordcache.raft.store.admin.MemberUsage;
import io.concordcache.raft.tls.SecuritySettings;
import io.concordcache.raft.wire.AdminRequest;
import io.concordcache.raft.wire.PeerRequest;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.StatusRequest;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Administers the cluster from this member, for local and remote callers. Thread-safe. */
public final class MemberAdmin
        implements ClusterAdmin,
                ConcordRelease.Source,
                MemberUsage.Source,
                MemberDiagnostics.Source,
                SecuritySettings.Source {
    private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(75);

    /** How long a requested transfer waits for lagging voters; well within a remote caller's default timeout. */
    private static final Duration SUCCESSOR_TIMEOUT = Duration.ofSeconds(2);

    private final MemberSettings settings;
    private final ClusterSettings cluster;
    private final Replica replica;
    private final VoterReconciler voterReconciler;
    private final MembershipMonitor monitor;
    private final MemberChannels channels;
    private final ClientLeaseManager clients;
    private final MemberSnapshots snapshots;
    private final QuorumRecovery recovery;
    private final FeatureLevelUpgrader levels;
    private final PeerDataLimits budgets;
    private final MemberStatusReporter reporter;
    private final UsageCollector usage;
    private final TransferReadiness readiness;

    private record Addition(Member member, CompletableFuture<?> done) {}

    private volatile @Nullable Addition latestAddition;

    /** @param settings those of a cluster member */
    public MemberAdmin(
            MemberSettings settings,
            ReplicaSupervisor supervisor,
            VoterReconciler voterReconciler,
            MembershipMonitor monitor,
            MemberChannels channels,
            MemberSnapshots snapshots,
            ClientLeaseManager clients,
            FeatureLevelUpgrader levels,
            PeerDataLimits budgets,
            MemberStatusReporter reporter,
            TransferReadiness readiness) {
        this.readiness = readiness;
        this.reporter = reporter;
        this.budgets = budgets;
        this.levels = levels;
        this.settings = settings;
        this.clients = clients;
        this.cluster = Objects.requireNonNull(settings.cluster());
        this.replica = supervisor.replica();
        this.voterReconciler = voterReconciler;
        this.monitor = monitor;
        this.channels = channels;
        this.snapshots = snapshots;
        this.recovery = new QuorumRecovery(supervisor, monitor, channels);
        this.usage = new UsageCollector((member, request) -> channels.call(member, request, QUERY_TIMEOUT));
    }

    @Override
    public SecuritySettings security() {
        return settings.security();
    }

    @Override
    public ClusterStatus status() {
        return status(STATUS_TIMEOUT);
    }

    @Override
    public ClusterStatus status(Duration timeout) {
        Response.ProbeResult own = monitor.probeResponse(null);
        MemberStatus ownStatus = own.status().withMemory(budgets.own());
        List<Member> all = own.all();
        UnaryOperator<ClusterStatus> addActivity =
                usage.askForActivity(cluster.self(), reporter.activity(), all, timeout);
        Map<String, CompletableFuture<MemberStatus>> asked = new LinkedHashMap<>();
        for (Member member : all.isEmpty() ? cluster.members() : all) {
            asked.put(
                    member.id(),
                    member.id().equals(cluster.self().id())
                            ? CompletableFuture.completedFuture(ownStatus)
                            : statusOf(member, own, timeout));
        }
        for (Member replicating : own.replicas()) {
            asked.computeIfPresent(
                    replicating.id(),
                    (id, answer) -> answer.thenApply(status -> status.role() == Role.UNREACHABLE
                            ? MemberStatus.silentReplica(replicating, status.problem())
                            : status));
        }
        asked.computeIfAbsent(cluster.self().id(), self -> CompletableFuture.completedFuture(ownStatus));
        List<MemberStatus> answers = asked.values().stream()
                .map(CompletableFuture::join)
                .sorted(Comparator.comparing(status -> status.member().id()))
                .toList();
        long term = answers.stream().mapToLong(MemberStatus::term).max().orElse(0);
        String leader = answers.stream()
                .filter(status -> status.role() == Role.LEADER && status.term() == term)
                .map(status -> status.member().id())
                .findFirst()
                .orElse(null);
        boolean isStarting = !monitor.hasServed() && levels.level() < FeatureLevel.LATEST;
        List<MemberStatus> members = leader != null && isStarting
                ? answers.stream().map(this::markedIfOwn).toList()
                : answers;
        return addActivity.apply(new ClusterStatus(
                settings.clusterName(), leader, term, members, own.clusterId().text(), levels.level()));
    }

    @Override
    public Map<String, String> releases(List<String> ids) {
        return collect(
                ids,
                ConcordRelease.VERSION,
                new StatusRequest.Releases(List.of()),
                response -> response instanceof Response.Releases known ? known.versions() : Map.of());
    }

    @Override
    public Map<String, MemberDiagnostics> diagnostics(List<String> ids) {
        return collect(
                ids,
                reporter.diagnostics(),
                new StatusRequest.Diagnostics(List.of()),
                response -> response instanceof Response.Diagnostics known ? known.members() : Map.of());
    }

    /**
     * Returns this member's value and those of its peers with these ids, by id.
     *
     * @param request names no ids, so that a peer asks no other
     */
    private <T> Map<String, T> collect(
            List<String> ids, T own, Request request, Function<Response, Map<String, T>> content) {
        String self = cluster.self().id();
        List<Member> all =
                ids.isEmpty() ? List.of() : monitor.probeResponse(null).all();
        List<CompletableFuture<Map<String, T>>> asked = (all.isEmpty() ? cluster.members() : all)
                .stream()
                        .filter(member ->
                                ids.contains(member.id()) && !member.id().equals(self))
                        .map(member -> channels.call(member, request, QUERY_TIMEOUT)
                                .thenApply(content)
                                .exceptionally(failure -> Map.of())
                                .completeOnTimeout(Map.of(), STATUS_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS))
                        .toList();
        Map<String, T> values = new HashMap<>(Map.of(self, own));
        asked.forEach(answer -> values.putAll(answer.join()));
        return values;
    }

    @Override
    public Map<String, @Nullable MemberUsage> usage() {
        List<Member> all = monitor.probeResponse(null).all();
        return usage.collect(cluster.self(), reporter.usage(), all.isEmpty() ? cluster.members() : all);
    }

    @Override
    public List<RoleUse> clientRoles() {
        return reporter.clientRoles();
    }

    /** Keeps callers from advising an upgrade while this member's feature level is provisional. */
    private MemberStatus markedIfOwn(MemberStatus status) {
        if (!status.member().id().equals(cluster.self().id())) {
            return status;
        }
        String problem = status.problem();
        return status.withProblem(ClusterStatus.STARTING + (problem == null ? "" : "; " + problem));
    }

    private CompletableFuture<MemberStatus> statusOf(Member member, Response.ProbeResult own, Duration timeout) {
        CompletableFuture<Optional<MemoryUse>> memory =
                budgets.useOf(member).completeOnTimeout(Optional.empty(), timeout.toNanos(), TimeUnit.NANOSECONDS);
        return probe(member, own)
                .completeOnTimeout(
                        MemberStatus.unreachable(member, noResponse(timeout)), timeout.toNanos(), TimeUnit.NANOSECONDS)
                .thenCompose(status -> status.role() == Role.UNREACHABLE
                        ? CompletableFuture.completedFuture(status)
                        : memory.thenApply(use -> status.withMemory(use.orElse(null))));
    }

    private CompletableFuture<MemberStatus> probe(Member member, Response.ProbeResult own) {
        return channels.call(member, new PeerRequest.Probe(null, true), STATUS_TIMEOUT)
                .handle((response, failure) -> response instanceof Response.ProbeResult here
                        ? statusAt(member, here, own)
                        : MemberStatus.unreachable(member, whyUnreachable(member, failure)));
    }

    private String whyUnreachable(Member member, @Nullable Throwable failure) {
        if (monitor.guard().starting().contains(member.name())) {
            return "it is starting, and still loads its data";
        }
        return failure instanceof NotSentException ? String.valueOf(failure.getMessage()) : noResponse(STATUS_TIMEOUT);
    }

    private static String noResponse(Duration timeout) {
        return "no response within " + timeout.toMillis() + " ms";
    }

    /** An address may have been reused; a new incarnation of the member is shown in its place. */
    private static MemberStatus statusAt(Member asked, Response.ProbeResult here, Response.ProbeResult own) {
        if (!here.clusterId().matches(own.clusterId())) {
            return MemberStatus.unreachable(
                    asked,
                    "its address is used by another cluster (id "
                            + here.clusterId().text() + ")");
        }
        return own.members().isEmpty() || here.member().name().equals(asked.name())
                ? here.status()
                : MemberStatus.unreachable(asked, "its address is used by " + here.member());
    }

    /** Executes a request from another member, a client or this process. */
    public void administer(Request request) {
        if (request instanceof AdminRequest.AddMember add) {
            add(add.member());
        } else if (request instanceof AdminRequest.RemoveMember remove) {
            remove(remove.id());
        } else if (request instanceof AdminRequest.ReplaceVoter replace) {
            replace(replace.id());
        } else if (request instanceof AdminRequest.RaiseLevel raise) {
            raiseLevel(raise.target());
        } else if (request instanceof AdminRequest.Recover) {
            rejectIfStartEmpty("members recover");
            recovery.recover();
        } else if (request instanceof AdminRequest.Transfer transfer) {
            transfer(transfer.id());
        } else if (request instanceof AdminRequest.Snapshot snapshot) {
            takeSnapshot(snapshot.id());
        } else {
            throw new RequestRejectedException(Reason.NOT_UNDERSTOOD, "unsupported request: " + request);
        }
    }

    /** Describes what a recovery would do now, or throws its refusal. */
    public Response previewRecovery() {
        rejectIfStartEmpty("members recover");
        return recovery.preview(newest -> call(newest, new AdminRequest.PreviewRecovery(), CHANGE_TIMEOUT));
    }

    /** Describes what the removal of a member would do now, or throws its refusal. */
    public Response previewRemoval(String id) {
        RatisMember member = replica.member();
        if (!member.isLeader()) {
            return forward(new AdminRequest.PreviewRemoval(id), CHANGE_TIMEOUT);
        }
        Membership now = member.membership();
        Member removed = findByIdOrName(id, now.all());
        Membership next = planRemoval(removed, now).without(removed);
        List<Member> dropped = now.all().stream()
                .filter(known -> next.find(known.id()) == null)
                .toList();
        return new Response.Preview("remove " + dropped + " and continue with the voters " + next.voters()
                + ", of which " + (next.voters().size() - 1) / 2 + " may fail. No entry is lost");
    }

    /** Executes and audits a request from this process. */
    private void administerAudited(Request request) {
        AuditFormatter.runAudited(
                "this process",
                cluster.self().toString(),
                String.valueOf(AuditFormatter.describe(request)),
                () -> administer(request));
    }

    @Override
    public void addMember(Member added) {
        administerAudited(new AdminRequest.AddMember(added));
    }

    @Override
    public void removeMember(String id) {
        administerAudited(new AdminRequest.RemoveMember(id));
    }

    @Override
    public void recover() {
        administerAudited(new AdminRequest.Recover());
    }

    @Override
    public void finalizeUpgrade() {
        administerAudited(new AdminRequest.RaiseLevel(FeatureLevel.LATEST));
    }

    /** Raises the feature level, without an entry in this member's audit log. */
    public void raiseLevel(int target) {
        if (replica.member().isLeader()) {
            levels.raise(target);
            return;
        }
        forward(new AdminRequest.RaiseLevel(target), settings.operationTimeout().multipliedBy(3));
    }

    @Override
    public void transferLeadership(@Nullable String id) {
        administerAudited(new AdminRequest.Transfer(id == null ? "" : id));
    }

    @Override
    public void snapshot(@Nullable String id) {
        administerAudited(new AdminRequest.Snapshot(id == null ? "" : id));
    }

    /** With {@code start-empty}, members compute a quorum from their list, so no other member may vote. */
    private void rejectIfStartEmpty(String command) {
        if (cluster.startsEmpty()) {
            throw rejected(AdmissionPolicy.fixedList(command));
        }
    }

    private void add(Member added) {
        RatisMember member = replica.member();
        if (!member.isLeader()) {
            forward(new AdminRequest.AddMember(added), CHANGE_TIMEOUT);
            return;
        }
        Addition last = latestAddition;
        if (last != null && last.member.equals(added) && !last.done.isDone()) {
            awaitChange(last.done, "added"); // a joining member repeats its request while it receives the data
            return;
        }
        Membership now = member.membership();
        AdmissionPolicy.Outcome outcome =
                AdmissionPolicy.decide(cluster, monitor.guard().clusterId(), now, added, this::isRunning);
        if (outcome instanceof AdmissionPolicy.Refused refused) {
            throw rejected(refused.why());
        }
        Membership next = ((AdmissionPolicy.Admitted) outcome).next();
        if (next.equals(now)) {
            return;
        }
        Response answer;
        try {
            answer = channels.callWhenConnected(added, new PeerRequest.Probe(null), JOIN_TIMEOUT)
                    .get(2 * JOIN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new StoreUnavailableException(
                    "not added: " + added + " does not respond; start it with join first", e);
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
        if (!(answer instanceof Response.ProbeResult here)
                || here.status().role() != Role.JOINING
                || !here.status().member().equals(added)) {
            throw rejected(
                    added + " is not waiting to join; check the address. A new member needs join and a new directory"
                            + " (its response was " + answer + ")");
        }
        Supplier<CompletableFuture<?>> change = () -> member.changeMembership(now, next);
        // The log has no record of a sole member's client leases, so a later quorum without this member would not wait
        // for them.
        CompletableFuture<?> done =
                levels.admit(here, now.all().size() == 1 ? () -> clients.withoutLeases(change) : change);
        if (last == null || last.done.isDone()) {
            latestAddition = new Addition(added, done);
        }
        awaitChange(done, "added");
    }

    private boolean isRunning(Member member) {
        return !monitor.prober()
                .reachableIds(new Membership(List.of(member), List.of()))
                .isEmpty();
    }

    private void remove(String id) {
        RatisMember member = replica.member();
        if (!member.isLeader()) {
            forward(new AdminRequest.RemoveMember(id), CHANGE_TIMEOUT);
            return;
        }
        Membership now = member.membership();
        Member removed = findByIdOrName(id, now.all());
        remove(member, removed, now, planRemoval(removed, now));
    }

    /** Refuses a removal that could not be committed: it would leave the cluster without a quorum. */
    private Membership planRemoval(Member removed, Membership now) {
        rejectIfStartEmpty("members remove");
        if (now.all().size() == 1) {
            throw rejected("the last member cannot be removed");
        }
        Set<String> reachable = reachableIds(now, removed);
        if (cluster.hasDynamicMembership()) {
            return requireOtherVoter(removed, voterReconciler.without(removed, now, reachable));
        }
        Membership next = now.without(removed);
        if (!next.isQuorum(voter -> reachable.contains(voter.id()))) {
            List<Member> silent = next.voters().stream()
                    .filter(voter -> !reachable.contains(voter.id()))
                    .toList();
            throw new StoreUnavailableException("not removed: the cluster would lose its quorum, because " + silent
                    + " do not respond. Start them first, or remove them if they are gone for good");
        }
        return next;
    }

    private void replace(String id) {
        RatisMember member = replica.member();
        if (!member.isLeader()) {
            forward(new AdminRequest.ReplaceVoter(id), CHANGE_TIMEOUT);
            return;
        }
        Membership now = member.membership();
        Member voter = now.find(id);
        if (voter != null && now.isVoter(id)) {
            remove(
                    member,
                    voter,
                    now,
                    requireOtherVoter(voter, voterReconciler.replacing(voter, now, reachableIds(now, voter))));
        }
    }

    private Set<String> reachableIds(Membership now, Member except) {
        return monitor.prober().reachableIds(now.without(except));
    }

    private static Membership requireOtherVoter(Member removed, Membership next) {
        if (next.voters().equals(List.of(removed))) {
            throw new StoreUnavailableException(
                    "not removed: " + removed + " is the only voter, and no learner responds");
        }
        return next;
    }

    private static void remove(RatisMember leader, Member removed, Membership now, Membership next) {
        awaitChange(leader.changeMembership(now, next), "removed");
        if (next.all().contains(removed)) { // a learner had to become a voter first
            awaitChange(leader.changeMembership(next, next.without(removed)), "removed");
        }
    }

    /** Executes a request on the leader, without an entry in this member's audit log. */
    void executeOnLeader(Request request, Duration timeout) {
        if (replica.member().isLeader()) {
            administer(request);
        } else {
            forward(request, timeout);
        }
    }

    /**
     * Returns the best successor as leader; null if no other voter responds or this member is not the leader.
     *
     * @param timeout how long to wait for lagging voters
     */
    @Nullable
    Member bestSuccessor(RatisMember leading, Duration timeout) {
        Membership now = leading.membership();
        List<Member> candidates = leading.successors().stream()
                .flatMap(id -> now.voters().stream().filter(voter -> voter.id().equals(id)))
                .toList();
        Set<String> answering = monitor.prober().reachableIds(new Membership(candidates, List.of()));
        return chooseSuccessor(
                leading,
                candidates.stream()
                        .filter(voter -> answering.contains(voter.id()))
                        .toList(),
                timeout);
    }

    /** See {@link SuccessorChooser#choose}. */
    @Nullable
    Member chooseSuccessor(RatisMember leading, List<Member> candidates, Duration timeout) {
        return new SuccessorChooser(readiness::query, leading::isLeader, System::nanoTime).choose(candidates, timeout);
    }

    private void transfer(String id) {
        RatisMember member = replica.member();
        if (!member.isLeader()) {
            forward(new AdminRequest.Transfer(id), settings.operationTimeout().plus(SUCCESSOR_TIMEOUT));
            return;
        }
        Duration timeout = Collections.min(
                List.of(SUCCESSOR_TIMEOUT, settings.operationTimeout().dividedBy(2)));
        Member successor = id.isEmpty() ? bestSuccessor(member, timeout) : findByIdOrName(id, member.members());
        if (successor == null) {
            throw new StoreUnavailableException("not transferred: no other voter responds");
        }
        if (!id.isEmpty() && member.successors().contains(successor.id())) {
            var _ = chooseSuccessor(member, List.of(successor), timeout); // only waits
        }
        if (!member.isLeader()) { // there was an election meanwhile
            transfer(successor.id());
            return;
        }
        awaitChange(
                member.transferLeadership(
                        successor.id(), settings.operationTimeout().toMillis()),
                "transferred");
    }

    /** Finds a member by its id or by its name, which is the same for all incarnations. */
    private static Member findByIdOrName(String called, List<Member> members) {
        return members.stream()
                .filter(known -> known.id().equals(called) || known.name().equals(called))
                .findFirst()
                .orElseThrow(() -> unknown(called, members));
    }

    private void takeSnapshot(String id) {
        boolean all = id.isEmpty();
        for (Member member : replica.member().members()) {
            if (!all && !id.equals(member.id()) && !id.equals(member.name())) {
                continue;
            }
            if (member.id().equals(cluster.self().id())) {
                snapshots.requestSnapshot();
                if (!all) {
                    return;
                }
            } else {
                call(member, new AdminRequest.Snapshot(member.id()), settings.operationTimeout());
                if (!all) {
                    return;
                }
            }
        }
        if (!all) {
            throw unknown(id, replica.member().members());
        }
    }

    private Response forward(Request request, Duration timeout) {
        Member leader = replica.member().leader();
        if (leader == null || leader.equals(cluster.self())) {
            throw new StoreUnavailableException("not done: no leader is known; an election may be in progress");
        }
        return call(leader, request, timeout);
    }

    private Response call(Member member, Request request, Duration timeout) {
        try {
            Response response = channels.call(member, request, timeout)
                    .get(timeout.toMillis() + STATUS_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            StoreException failure = ResponseMapper.toException(response);
            if (failure != null) {
                throw failure;
            }
            return response;
        } catch (ExecutionException | TimeoutException e) {
            throw Objects.requireNonNullElse(e.getCause(), e) instanceof NotSentException
                    ? new StoreUnavailableException("not done: " + member + " cannot be reached", e)
                    : new OutcomeUnknownException("no response from " + member + "; check the cluster status", e);
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    private static void awaitChange(CompletableFuture<?> change, String what) {
        try {
            var _ = change.get(CHANGE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            if (RatisMember.isLeadershipLost(cause)) {
                // The change may be in the log, in which case the next leader completes it.
                throw new OutcomeUnknownException(
                        "unknown whether it was " + what
                                + ", because this member lost leadership meanwhile; check the cluster status",
                        e);
            }
            String why = RatisMember.isChangeInProgress(cause)
                    ? "another membership change is in progress; try again"
                    : cause.getMessage();
            throw new StoreUnavailableException("not " + what + ": " + why, e);
        } catch (TimeoutException e) {
            throw new OutcomeUnknownException(
                    "no response within " + CHANGE_TIMEOUT.toSeconds() + " s; check the cluster status", e);
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    private static OutcomeUnknownException interrupted(InterruptedException e) {
        Thread.currentThread().interrupt();
        return new OutcomeUnknownException("interrupted; check the cluster status", e);
    }

    private static RequestRejectedException rejected(String message) {
        return new RequestRejectedException(Reason.NO_CLUSTER, message);
    }

    private static RequestRejectedException unknown(String id, List<Member> members) {
        return rejected("there is no member '" + id + "'; the members are " + members);
    }
}
