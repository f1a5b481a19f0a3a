package io.concordcache.raft.config;

import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Which members there are, and which of them this machine is. */
final class Topology {
    private static final long LOOK_UP_SECONDS = 60;
    /** Fewer members than a cluster starts with are waited for so long. */
    private static final long FEWER_SECONDS = 30;
    /** So often DNS is asked for names when it gives those of some members only, or does not answer. */
    private static final int TRIES = 5;

    private static final Pattern AS_NUMBERS = Pattern.compile("[0-9.]+:\\d+|\\[[0-9a-fA-F:.]+]:\\d+");

    private final Dns dns;
    private final @Nullable String known;
    /** Between two looks. */
    private final long pauseMillis;

    /** @param known the id of the member whose directory this node has, null if that is new */
    Topology(Dns dns, @Nullable String known) {
        this(dns, known, TimeUnit.SECONDS.toMillis(1));
    }

    Topology(Dns dns, @Nullable String known, long pauseMillis) {
        this.dns = dns;
        this.known = known;
        this.pauseMillis = pauseMillis;
    }

    /**
     * The member of this id or address, or the only one on this machine.
     *
     * @throws IllegalArgumentException if there is none, or more than one
     */
    static Member self(List<Member> members, @Nullable String named) {
        List<Member> found = members.stream()
                .filter(member -> named == null
                        ? isHere(member.host())
                        : named.equals(member.id())
                                || named.equals(member.address())
                                || named.equals(member.id() + "=" + member.address()))
                .toList();
        if (named != null && found.isEmpty()) {
            found = members.stream().filter(member -> isAt(named, member)).toList();
        }
        if (found.size() == 1) {
            return found.get(0);
        }
        if (named != null) {
            throw new IllegalArgumentException(
                    "member is " + Text.quote(named) + ", but the members are " + members + "; name one of them");
        }
        throw new IllegalArgumentException((found.isEmpty()
                        ? "none of the members " + members + " has an address of this machine"
                        : "more than one of the members has an address of this machine: " + found)
                + "; say by the setting member which one this is");
    }

    /** The member that this text gives with its address, if the list does not have it; else null. */
    static @Nullable Member unlisted(List<Member> members, String text) {
        int end = text.indexOf('=');
        if (end < 0 || members.stream().anyMatch(member -> member.id().equals(text.substring(0, end)))) {
            return null;
        }
        return Member.parse(text);
    }

    private static boolean isHere(String host) {
        try {
            for (InetAddress address : InetAddress.getAllByName(host)) {
                if (address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null) {
                    return true;
                }
            }
            return false;
        } catch (UnknownHostException | SocketException e) {
            return false; // a member that is not up yet may have no name
        }
    }

    /** Whether the text is the address, as numbers, of a member that the list has by name. */
    private static boolean isAt(String text, Member member) {
        try {
            return AS_NUMBERS.matcher(text).matches()
                    && Arrays.stream(InetAddress.getAllByName(member.host()))
                            .anyMatch(address -> text.equals(at(address, member.port())));
        } catch (UnknownHostException e) {
            return false;
        }
    }

    private static String at(InetAddress address, int port) {
        return new HostPort(address.getHostAddress(), port).toString();
    }

    /** What a DNS name gives. */
    private record Found(List<InetAddress> addresses, List<Member> members) {}

    private Found find(HostPort name) {
        List<InetAddress> addresses = dns.addresses(name.host());
        return new Found(
                addresses,
                addresses.stream()
                        .sorted(Comparator.comparing(InetAddress::getHostAddress))
                        .map(address -> Member.parse(at(address, name.port())))
                        .toList());
    }

    /**
     * The members behind a DNS name. Waits while there are not so many addresses: they come one by one.
     *
     * @throws IllegalArgumentException if there are never so many
     */
    List<Member> lookUp(HostPort name, long count) {
        List<Member> members = List.of();
        int tries = 0;
        for (long second = 0; second < LOOK_UP_SECONDS; second++) {
            Found found = find(name);
            members = found.members;
            if (members.size() == count) {
                tries++;
                List<Member> named = byName(found, name);
                if (named != null && (named.isEmpty() || named.size() == count)) {
                    return named.isEmpty() ? members : named;
                }
                if (tries == TRIES) {
                    return members;
                }
            }
            if (!pause()) {
                break;
            }
        }
        throw new IllegalArgumentException(
                "the name " + name.host() + " should resolve to " + count + " members, but gave " + members);
    }

    /**
     * The members behind a DNS name whose addresses come and go; this machine is always one of them. Returns when the list is stable
     * and has {@code count} addresses. A shorter list is accepted after {@value #FEWER_SECONDS} s, because the deployment may be
     * that small. This machine alone is accepted only if DNS has given nothing else for that long: with no other member to ask, a
     * partial answer would bootstrap a second cluster.
     *
     * @throws IllegalArgumentException if the name does not resolve to this machine, or its addresses keep changing
     */
    List<Member> lookUpAll(HostPort name, long count) {
        List<Member> members = List.of();
        long stableSince = 0;
        for (long second = 0; second < LOOK_UP_SECONDS + FEWER_SECONDS; second++) {
            Found found = find(name);
            if (!found.members.equals(members)) {
                members = found.members;
                stableSince = second;
            }
            boolean isHere = members.stream().anyMatch(member -> isHere(member.host()));
            long waited = members.size() == 1 ? second - stableSince : second;
            if (isHere && second > stableSince && (members.size() >= count || waited >= FEWER_SECONDS)) {
                List<Member> named = byName(found, name);
                return named == null || named.size() != members.size() ? members : named;
            }
            if (!pause() || (!isHere && second + 1 >= LOOK_UP_SECONDS)) {
                break;
            }
        }
        throw new IllegalArgumentException("the name " + name.host()
                + " should resolve to a stable list of members that includes this machine, but gave " + members);
    }

    /** False when the thread was interrupted. */
    private boolean pause() {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pauseMillis));
        return !Thread.currentThread().isInterrupted();
    }

    /** Those that have a name which stays when their address changes; null if DNS does not answer. */
    private @Nullable List<Member> byName(Found found, HostPort domain) {
        if (found.members.stream().anyMatch(member -> member.id().equals(known))) {
            return List.of(); // a member that was known by its address when its directory was made stays so
        }
        Set<String> names = new TreeSet<>();
        try {
            for (InetAddress address : found.addresses) {
                name(address, domain.host()).ifPresent(names::add);
            }
        } catch (IOException e) {
            return null;
        }
        return names.stream()
                .map(name -> Member.parse(name + ":" + domain.port()))
                .toList();
    }

    /** The name of one member below the name of all. One made of the address, as of pods without a name, does not stay. */
    private Optional<String> name(InetAddress address, String domain) throws IOException {
        String above = "." + domain.toLowerCase(Locale.ROOT).replaceAll("\\.$", "") + ".";
        String madeOfAddress = address.getHostAddress().replaceAll("[.:]", "-") + ".";
        return dns.names(address).stream()
                .map(name -> name.toLowerCase(Locale.ROOT))
                .filter(name -> (name + ".").startsWith(above, name.indexOf('.')))
                .filter(name -> !name.startsWith(madeOfAddress))
                .filter(name -> dns.addresses(name).contains(address))
                .min(Comparator.naturalOrder());
    }
}
