package io.concordcache.raft.membership;

import io.concordcache.raft.membership.Violation.Kind;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.ClusterId;
import io.concordcache.raft.wire.Response.ProbeResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;

/** Runs members and carries out their decisions, as {@code raft.member} does. */
final class SimulatedCluster {
    final List<SimulatedHost> hosts = new ArrayList<>();
    final SimulatedHistory history = new SimulatedHistory(hosts);
    final SimulatedNetwork network;
    final boolean hasDisks;

    private final SimulatedRaft raft;
    private final Random random;

    SimulatedCluster(SimulatedNetwork network, boolean hasDisks) {
        this.network = network;
        this.hasDisks = hasDisks;
        this.random = network.random;
        this.raft = new SimulatedRaft(network, history);
    }

    void tick() {
        network.now += MembershipDecider.INTERVAL.toNanos();
        if (!network.cuts.isEmpty()) {
            network.cutAt = network.now;
        }
        List<SimulatedMember> order = new ArrayList<>(network.members);
        Collections.shuffle(order, random);
        for (SimulatedMember member : order) {
            member.earlier = member.directory.hasGroup ? null : network.own(member);
        }
        for (SimulatedMember member : order) {
            if (member.isPaused) {
                member.leadsSince = network.now;
            } else if (network.members.contains(member)) {
                var _ = raft.read(member);
                raft.step(member);
                monitor(member);
            }
        }
    }

    boolean isReady(SimulatedHost host) {
        return host.running != null && raft.read(host.running);
    }

    void start(SimulatedHost host, ClusterSettings settings) {
        host.settings = settings;
        host.exitMessage = null;
        SimulatedDirectory stored = host.directory;
        if (stored != null
                && IncarnationChooser.resumes(
                        settings,
                        new IncarnationChooser.Stored(
                                stored.member, stored.hasGroup, stored.log != null, stored.initial != null))) {
            run(host, stored, null);
        } else {
            discard(host, IncarnationChooser.forEmptyDirectory(settings, random::nextLong), null);
        }
    }

    private void discard(SimulatedHost host, Member next, Predecessor predecessor) {
        SimulatedDirectory retired = host.directory == null ? null : host.directory.retired;
        if (retired != null && IncarnationChooser.restoresRetired(host.settings)) {
            run(host, retired, null);
        } else {
            run(host, new SimulatedDirectory(next, random.nextLong(), retired), predecessor);
        }
    }

    private SimulatedMember run(SimulatedHost host, SimulatedDirectory directory, Predecessor predecessor) {
        network.members.remove(host.running);
        directory.member = new Member(directory.member.id(), "h", host.port);
        if (predecessor != null) {
            directory.clusterId = new ClusterId(predecessor.clusterId().bootstrap(), 0);
        }
        MemberContext context = new MemberContext(
                host.settings.withSelf(directory.member),
                hasDisks,
                Duration.ofMillis(500),
                predecessor,
                null,
                random::nextLong);
        host.directory = directory;
        host.running = new SimulatedMember(host, directory, context, network.now);
        network.members.add(host.running);
        return host.running;
    }

    void kill(SimulatedHost host) {
        network.members.remove(host.running);
        host.running = null;
        if (!hasDisks) {
            empty(host);
        }
    }

    void empty(SimulatedHost host) {
        host.directory = null;
        host.knowsCluster = false;
        host.isDeclaredLost = false;
    }

    /** A graceful shutdown. */
    void stop(SimulatedHost host) {
        SimulatedMember member = host.running;
        for (int attempt = 0;
                attempt < 6
                        && member != null
                        && host.running == member
                        && member.context.cluster().hasDynamicMembership();
                attempt++) {
            member.isPaused = false;
            Membership now = member.membership();
            Set<String> answering = network.probe(member, false).reachableIds(now);
            ShutdownPolicy.Change change = network.rules.shutdown(member.self(), hasDisks, now, answering);
            if (change == null || !now.isQuorum(voter -> answering.contains(voter.id()))) {
                break;
            }
            Member known = member.leads ? member.self() : member.leader;
            SimulatedMember leader = known == null ? null : network.at(known, member);
            if (leader != null && leader.leads && remove(leader, member, change)) {
                break;
            }
            tick();
        }
        kill(host);
    }

    private boolean remove(SimulatedMember leader, SimulatedMember leaving, ShutdownPolicy.Change change) {
        Membership now = leader.membership();
        Member removed =
                now.find((change instanceof ShutdownPolicy.Replace replace ? replace.voter() : leaving.self()).id());
        if (removed == null) {
            return true;
        }
        Set<String> answering = network.probe(leader, false).reachableIds(now);
        Function<Member, VoterPolicy.FollowerStatus> seen = member -> answering.contains(member.id())
                ? raft.seenBy(leader).apply(member)
                : raft.seenBy(leader).apply(member).asUnresponsive();
        VoterPolicy policy = SimulatedRaft.voterPolicy(leader);
        Member self = SimulatedRaft.configured(leader);
        Membership next = change instanceof ShutdownPolicy.Replace
                ? policy.replacing(removed, now, self, seen)
                : policy.without(removed, now, self, seen);
        return next != null
                && !next.voters().equals(List.of(removed))
                && raft.change(leader, next)
                && raft.change(leader, next.without(removed));
    }

    private void monitor(SimulatedMember member) {
        SimulatedDirectory directory = member.directory;
        ProbeResult own = network.own(member);
        ProbeResults peers =
                member.policy.needsProbes(own) ? network.probe(member, true) : new ProbeResults(own, Map.of());
        Decision decision = network.rules.decide(member.policy, member.context, peers, directory.hasGroup, network.now);
        if (member.applied != null) {
            directory.retired = null;
        }
        member.problem = decision instanceof Decision.Wait wait ? wait.problem() : null;
        if (!(decision instanceof Decision.Wait)) {
            network.note(() -> member.self() + ": " + decision);
            carryOut(member, decision);
        }
    }

    private void carryOut(SimulatedMember member, Decision decision) {
        SimulatedHost host = member.host;
        SimulatedDirectory directory = member.directory;
        if (decision instanceof Decision.Bootstrap bootstrap) {
            bootstrap(member, bootstrap);
        } else if (decision instanceof Decision.Join join) {
            directory.clusterId = join.clusterId();
            directory.hasGroup = true;
        } else if (decision instanceof Decision.RequestAdmission request) {
            member.policy.onAdmissionResponse(admit(member, request.leader()), network.now);
        } else if (decision instanceof Decision.AssignId assign) {
            directory.clusterId = PeerMessagePolicy.following(directory.clusterId, assign.clusterId());
        } else if (decision instanceof Decision.Recover recover) {
            recover(member, recover.membership());
        } else if (decision instanceof Decision.Discard discard) {
            if (directory.log != null) {
                throw new Violation(Kind.LOST_WRITE, member + " discards log entries");
            }
            discard(host, discard.next(), member.context.predecessor());
        } else if (decision instanceof Decision.Retire retire) {
            SimulatedDirectory retired = Objects.requireNonNullElse(directory.retired, directory);
            run(
                    host,
                    new SimulatedDirectory(retire.next(), random.nextLong(), hasDisks ? retired : null),
                    retire.predecessor());
        } else {
            kill(host);
            host.exitMessage = ((Decision.Stop) decision).why();
        }
    }

    private void bootstrap(SimulatedMember member, Decision.Bootstrap bootstrap) {
        SimulatedHost host = member.host;
        if (host.knowsCluster && !host.settings.startsEmpty()) {
            throw new Violation(Kind.FORGOT_CLUSTER, member + " takes part in " + bootstrap);
        }
        if (host.settings.hasDynamicMembership() && history.hasQuorumOfData() && !couldAnnounce(member)) {
            throw new Violation(Kind.UNANNOUNCED_CLUSTER, bootstrap.toString());
        }
        SimulatedDirectory directory = bootstrap.self().equals(member.self())
                ? member.directory
                : run(host, new SimulatedDirectory(bootstrap.self(), random.nextLong(), member.directory.retired), null)
                        .directory;
        directory.clusterId = bootstrap.clusterId();
        directory.initial = bootstrap.membership();
        directory.initialDirectories.putAll(bootstrap.directories());
        directory.hasGroup = true;
    }

    /** Whether a leader whose list covers this member's has been able to reach it for long enough. */
    private boolean couldAnnounce(SimulatedMember to) {
        long since = network.now - PeerSeedLists.ANNOUNCEMENT_TIMEOUT.toNanos();
        return network.cutAt < since
                && network.members.stream()
                        .anyMatch(member -> member.leads
                                && member.leadsSince < since
                                && PeerSeedLists.covers(
                                        member.policy.list(),
                                        to.context.cluster().members()));
    }

    /** Returns the refusal; null if there is none. */
    private String admit(SimulatedMember member, Member asked) {
        SimulatedMember leader = network.at(asked, member);
        if (leader == null || !leader.leads || !leader.directory.clusterId.matches(member.directory.clusterId)) {
            return null;
        }
        Set<String> answering = network.probe(leader, false).reachableIds(leader.membership());
        AdmissionPolicy.Outcome outcome = AdmissionPolicy.decide(
                leader.context.cluster(),
                leader.directory.clusterId,
                leader.membership(),
                member.self(),
                known -> answering.contains(known.id()));
        if (outcome instanceof AdmissionPolicy.Admitted admitted) {
            var _ = raft.change(leader, admitted.next());
            return null;
        }
        return ((AdmissionPolicy.Refused) outcome).why();
    }

    /** The command {@code members recover}; returns the refusal, null if there is none. */
    String recover(SimulatedMember asked) {
        ProbeResults peers = network.probe(asked, false);
        RecoveryPolicy.Outcome outcome =
                network.rules.recover(peers, asked.policy.isElectionStalled(peers, network.now));
        network.note(() -> "recover at " + asked.self() + ": " + outcome);
        if (outcome instanceof RecoveryPolicy.Forward forward) {
            return recover(network.at(forward.to(), asked));
        }
        if (outcome instanceof RecoveryPolicy.Proceed proceed) {
            List<SimulatedMember> survivors = network.probe(asked, false).others().stream()
                    .map(here -> network.at(here.member(), asked))
                    .toList();
            append(asked, proceed.membership(), history.recovered(asked, survivors));
            return null;
        }
        return ((RecoveryPolicy.Refused) outcome).why();
    }

    /** The only voter corrects its address. */
    private void recover(SimulatedMember member, Membership membership) {
        SimulatedEntry log = member.directory.log;
        append(member, membership, log == null ? new Object() : log.lineage());
    }

    private void append(SimulatedMember member, Membership membership, Object lineage) {
        SimulatedDirectory directory = member.directory;
        directory.term += 100;
        directory.log = directory.log == null
                ? new SimulatedEntry(null, 0, directory.term, membership, 0, lineage)
                : directory.log.next(directory.term, membership, lineage);
        directory.clusterId = directory.clusterId.recovered();
        member.leads = false;
    }
}
