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

/** Resolves the initial members through DNS, and determines which member this machine is. */
final class MemberResolver {
    private static final long LOOK_UP_SECONDS = 60;
    /** How long to wait for the expected number of members before accepting fewer. */
    private static final long FEWER_SECONDS = 30;
    /** How often a reverse lookup is tried if it fails or names only some members. */
    private static final int TRIES = 5;

    private static final Pattern AS_NUMBERS = Pattern.compile("[0-9.]+:\\d+|\\[[0-9a-fA-F:.]+]:\\d+");

    private final Dns dns;
    private final @Nullable String known;
    /** The pause between two lookups. */
    private final long pauseMillis;

    /** @param known the member id recorded in this node's directory, or null if the directory is new */
    MemberResolver(Dns dns, @Nullable String known) {
        this(dns, known, TimeUnit.SECONDS.toMillis(1));
    }

    MemberResolver(Dns dns, @Nullable String known, long pauseMillis) {
        this.dns = dns;
        this.known = known;
        this.pauseMillis = pauseMillis;
    }

    /**
     * Returns the member with this id or address, or else the only one on this machine.
     *
     * @throws IllegalArgumentException if there is none, or more than one
     */
    static Member self(List<Member> members, @Nullable String named) {
        List<Member> found = members.stream()
                .filter(member -> named == null
                        ? isLocal(member.host())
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
            throw new IllegalArgumentException("member is " + MessageText.quote(named) + ", but the members are "
                    + members + "; name one of them");
        }
        throw new IllegalArgumentException((found.isEmpty()
                        ? "none of the members " + members + " has an address of this machine"
                        : "more than one of the members has an address of this machine: " + found)
                + "; use the setting member to select this node");
    }

    /** Parses {@code id=host:port} and returns the member if the list lacks its id; else null. */
    static @Nullable Member unlisted(List<Member> members, String text) {
        int end = text.indexOf('=');
        if (end < 0 || members.stream().anyMatch(member -> member.id().equals(text.substring(0, end)))) {
            return null;
        }
        return Member.parse(text);
    }

    private static boolean isLocal(String host) {
        try {
            for (InetAddress address : InetAddress.getAllByName(host)) {
                if (address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null) {
                    return true;
                }
            }
            return false;
        } catch (UnknownHostException | SocketException e) {
            return false; // a member that is not up yet may have no DNS record
        }
    }

    /** Returns whether the text is the numeric address of a member that is listed by host name. */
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

    /** The result of one DNS lookup. */
    private record LookupResult(List<InetAddress> addresses, List<Member> members) {}

    private LookupResult find(HostPort name) {
        List<InetAddress> addresses = dns.addresses(name.host());
        return new LookupResult(
                addresses,
                addresses.stream()
                        .sorted(Comparator.comparing(InetAddress::getHostAddress))
                        .map(address -> Member.parse(at(address, name.port())))
                        .toList());
    }

    /**
     * Resolves the members behind a DNS name. Waits for {@code count} addresses, because they appear one by one.
     *
     * @throws IllegalArgumentException if the name does not resolve to that many within the timeout
     */
    List<Member> lookUp(HostPort name, long count) {
        List<Member> members = List.of();
        int tries = 0;
        for (long second = 0; second < LOOK_UP_SECONDS; second++) {
            LookupResult found = find(name);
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
     * Resolves the members behind a DNS name for dynamic membership; this machine is always one of them. Returns when
     * the list is stable and has {@code count} addresses. A shorter list is accepted after {@value #FEWER_SECONDS} s,
     * because the deployment may be that small. This machine alone is accepted only if DNS has returned nothing else
     * for that long: with no other member to contact, a partial result would bootstrap a second cluster.
     *
     * @throws IllegalArgumentException if the name does not resolve to this machine, or its addresses keep changing
     */
    List<Member> lookUpDynamic(HostPort name, long count) {
        List<Member> members = List.of();
        long stableSince = 0;
        for (long second = 0; second < LOOK_UP_SECONDS + FEWER_SECONDS; second++) {
            LookupResult found = find(name);
            if (!found.members.equals(members)) {
                members = found.members;
                stableSince = second;
            }
            boolean isHere = members.stream().anyMatch(member -> isLocal(member.host()));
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

    /** Sleeps between lookups. Returns false if the thread was interrupted. */
    private boolean pause() {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pauseMillis));
        return !Thread.currentThread().isInterrupted();
    }

    /** Returns the members that have a stable DNS name, or null if DNS does not respond. */
    private @Nullable List<Member> byName(LookupResult found, HostPort domain) {
        if (found.members.stream().anyMatch(member -> member.id().equals(known))) {
            return List.of(); // a member whose directory identifies it by address keeps that id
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

    /**
     * Returns the member's name directly below the domain. Names derived from the address, as for pods without a
     * hostname, are not stable and are skipped.
     */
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
