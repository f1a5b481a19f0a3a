package io.concordcache.faults.operator;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.concordcache.raft.cluster.Commands;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.settings.SizeLimits;
import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The server processes and directories of one shard. */
final class ShardServers {
    static final String HOME = "home";
    private static final Duration CLIENT_TIMEOUT = Duration.ofSeconds(2);

    private final String name;
    private final ServerProcesses processes;
    private final IntSupplier ports;
    private final List<Member> members = new ArrayList<>();
    private List<String> options = List.of();
    private int copies;

    /** Starts nothing yet. */
    ShardServers(String name, int size, ServerProcesses processes, IntSupplier ports) {
        this.name = name;
        this.processes = processes;
        this.ports = ports;
        IntStream.rangeClosed(1, size).forEach(i -> members.add(atNewAddress(name + "-" + i)));
    }

    private Member atNewAddress(String member) {
        return new Member(member, "127.0.0.1", ports.getAsInt());
    }

    String name() {
        return name;
    }

    List<Member> members() {
        return List.copyOf(members);
    }

    String addresses() {
        return members.stream().map(Member::address).collect(Collectors.joining(","));
    }

    ClientSettings clientSettings() {
        return new ClientSettings(
                MemberSettings.DEFAULT_CLUSTER_NAME, members, null, null, CLIENT_TIMEOUT, SizeLimits.DEFAULT);
    }

    List<ServerHandle> running() {
        return members.stream()
                .map(member -> processes.get(member.name()))
                .filter(Objects::nonNull)
                .toList();
    }

    /** Sets further options for the following starts. */
    void configure(String... more) {
        options = List.of(more);
    }

    /** Gives a stopped member a new address, and returns it. */
    Member relocate(Member member) {
        Member moved = atNewAddress(member.name());
        members.set(members.indexOf(member), moved);
        return moved;
    }

    /** Does not wait. The home shard has a fixed member list, and the others have dynamic membership. */
    void start(List<Member> some) throws IOException {
        for (Member member : some) {
            List<String> arguments = new ArrayList<>(options);
            arguments.add("--directory=" + processes.directory(member.name()));
            if (!name.equals(HOME)) {
                arguments.add("--members-voters=" + Topology.VOTERS);
            }
            processes.start(member, members, arguments);
        }
    }

    void kill(List<Member> some) throws InterruptedException {
        for (Member member : some) {
            processes.kill(member.name());
        }
    }

    void kill() throws InterruptedException {
        kill(members);
    }

    void wipe(List<Member> some) throws IOException {
        for (Member member : some) {
            processes.wipe(member.name());
        }
    }

    /** Copies all directories at one instant, like a volume snapshot, and returns the number of the copy. */
    int copyDirectories() {
        copies++;
        running().forEach(server -> processes.signal(server.name(), "STOP"));
        members.forEach(member -> copy(member.name(), member.name() + ".copy" + copies));
        running().forEach(server -> processes.signal(server.name(), "CONT"));
        return copies;
    }

    void restoreDirectories(int copy) throws IOException {
        wipe(members);
        members.forEach(member -> copy(member.name() + ".copy" + copy, member.name()));
    }

    private void copy(String from, String to) {
        Commands.run(
                "cp",
                "-Rp",
                processes.directory(from).toString(),
                processes.directory(to).toString());
    }

    /** Returns the highest index that one of these members has applied; -1 if none responds. */
    static long appliedIndex(List<Member> some) {
        long highest = -1;
        for (Member member : some) {
            AdminClient.Reply status = new AdminClient(member).get("/v1/status");
            for (JsonElement each : status.isOk() ? status.body().getAsJsonArray("members") : List.<JsonElement>of()) {
                JsonObject row = each.getAsJsonObject();
                if (row.get("address").getAsString().equals(member.address())
                        && !row.get("appliedIndex").isJsonNull()) {
                    highest = Math.max(highest, row.get("appliedIndex").getAsLong());
                }
            }
        }
        return highest;
    }

    @Override
    public String toString() {
        return name;
    }
}
