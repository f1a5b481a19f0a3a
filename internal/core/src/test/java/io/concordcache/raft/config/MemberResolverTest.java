package io.concordcache.raft.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.store.Member;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Member discovery through a DNS name, as on Kubernetes. */
@Timeout(60)
@Tag("slow")
class MemberResolverTest {
    private static final HostPort ALL = HostPort.parse("concord:7800");
    private static final String DOMAIN = "concord.shop.svc.cluster.local";

    /** A fake DNS zone. */
    private static final class Zone implements Dns {
        private final Map<String, InetAddress> members = new TreeMap<>();
        private final Map<InetAddress, List<String>> names = new HashMap<>();
        private int silences;

        /** Adds a pod at an address. */
        Zone with(String name, String address) {
            InetAddress at = address(address);
            members.put(name, at);
            names.put(at, List.of("pods.example", name));
            return this;
        }

        @Override
        public List<InetAddress> addresses(String name) {
            return name.equals("concord")
                    ? List.copyOf(members.values())
                    : members.containsKey(name) ? List.of(members.get(name)) : List.of();
        }

        @Override
        public List<String> names(InetAddress address) throws IOException {
            if (silences > 0) {
                silences--;
                throw new IOException("no answer");
            }
            return names.getOrDefault(address, List.of());
        }
    }

    private static InetAddress address(String text) {
        try {
            return InetAddress.getByName(text);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Zone pods(String... addresses) {
        Zone zone = new Zone();
        for (int i = 0; i < addresses.length; i++) {
            zone.with("concord-" + i + "." + DOMAIN, addresses[i]);
        }
        return zone;
    }

    private static List<Member> members(String... texts) {
        return Arrays.stream(texts).map(Member::parse).toList();
    }

    private static final List<Member> PODS =
            members("concord-0." + DOMAIN + ":7800", "concord-1." + DOMAIN + ":7800", "concord-2." + DOMAIN + ":7800");

    @Test
    void aPodThatReturnsWithAnotherAddressIsTheSameMember() {
        Zone zone = pods("10.0.0.1", "10.0.0.2", "10.0.0.3");
        assertThat(new MemberResolver(zone, null).lookUp(ALL, 3)).isEqualTo(PODS);
        zone.with("concord-1." + DOMAIN, "10.0.0.9");
        assertThat(new MemberResolver(zone, PODS.get(1).id()).lookUp(ALL, 3)).isEqualTo(PODS);
    }

    @Test
    void aDirectoryKeepsItsAddressBasedId() {
        assertThat(new MemberResolver(pods("10.0.0.1", "10.0.0.2", "10.0.0.3"), "10.0.0.2:7800").lookUp(ALL, 3))
                .isEqualTo(members("10.0.0.1:7800", "10.0.0.2:7800", "10.0.0.3:7800"));
    }

    @Test
    void withoutNamesOfTheirOwnMembersAreKnownByTheirAddresses() {
        Zone machines = new Zone()
                .with("10-0-0-1." + DOMAIN, "10.0.0.1")
                .with("10-0-0-2." + DOMAIN, "10.0.0.2")
                .with("10-0-0-3." + DOMAIN, "10.0.0.3");
        assertThat(new MemberResolver(machines, null).lookUp(ALL, 3))
                .isEqualTo(members("10.0.0.1:7800", "10.0.0.2:7800", "10.0.0.3:7800"));
        Zone others = new Zone().with("db1.example", "10.0.0.1");
        assertThat(new MemberResolver(others, null).lookUp(ALL, 1)).isEqualTo(members("10.0.0.1:7800"));
    }

    private static List<Member> lookUpAll(Dns dns, long count) {
        return new MemberResolver(dns, null, 1).lookUpDynamic(ALL, count);
    }

    private static Zone machines(String... addresses) {
        Zone zone = new Zone();
        for (String address : addresses) {
            zone.with(address.replace('.', '-') + "." + DOMAIN, address);
        }
        return zone;
    }

    /** One member exists from the start of a deployment, and the others appear one by one. */
    @Test
    void dynamicMembershipUsesAllAddresses() {
        Zone zone = machines("127.0.0.1", "10.0.0.2");
        AtomicInteger asked = new AtomicInteger();
        Dns growing = new Dns() {
            @Override
            public List<InetAddress> addresses(String name) {
                int times = name.equals("concord") ? asked.incrementAndGet() : 0;
                if (times > 3 && times < 7) {
                    zone.with("10-0-0-" + times + "." + DOMAIN, "10.0.0." + times);
                }
                return zone.addresses(name);
            }

            @Override
            public List<String> names(InetAddress address) throws IOException {
                return zone.names(address);
            }
        };
        assertThat(lookUpAll(growing, 3))
                .isEqualTo(
                        members("10.0.0.2:7800", "10.0.0.4:7800", "10.0.0.5:7800", "10.0.0.6:7800", "127.0.0.1:7800"));
    }

    @Test
    void aClusterThatHasShrunkIsFoundAfterAWhile() {
        assertThat(lookUpAll(machines("127.0.0.1", "10.0.0.2"), 3))
                .isEqualTo(members("10.0.0.2:7800", "127.0.0.1:7800"));
    }

    /** Responds according to the lookup count; there is one lookup per second. */
    private static final class ChangingZone implements Dns {
        private final IntFunction<Zone> answers;
        private int lookups;

        ChangingZone(IntFunction<Zone> answers) {
            this.answers = answers;
        }

        @Override
        public List<InetAddress> addresses(String name) {
            return name.equals("concord") ? answers.apply(lookups++).addresses(name) : List.of();
        }

        @Override
        public List<String> names(InetAddress address) {
            return List.of();
        }
    }

    @Test
    void thisMachineAloneIsAcceptedAfterThirtySeconds() {
        ChangingZone zone = new ChangingZone(second -> machines("127.0.0.1"));
        assertThat(lookUpAll(zone, 3)).isEqualTo(members("127.0.0.1:7800"));
        assertThat(zone.lookups).isEqualTo(31);
    }

    @Test
    void aBriefAnswerWithThisMachineAloneIsNotAccepted() {
        ChangingZone zone = new ChangingZone(
                second -> second > 25 && second < 45 ? machines("127.0.0.1") : machines("127.0.0.1", "10.0.0.2"));
        assertThat(lookUpAll(zone, 3)).isEqualTo(members("10.0.0.2:7800", "127.0.0.1:7800"));
    }

    @Test
    void rejectsANameThatExcludesThisMachine() {
        for (Zone zone : List.of(machines("10.0.0.1"), machines("10.0.0.1", "10.0.0.2", "10.0.0.3"), new Zone())) {
            assertThatThrownBy(() -> lookUpAll(zone, 3))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("includes this machine, but gave");
        }
    }

    @Test
    @DisplayName("a DNS name that resolves to no, too few or too many addresses")
    void anotherNumberOfMembersIsRefused() {
        for (Zone zone : List.of(
                pods("10.0.0.1", "10.0.0.2"), new Zone(), pods("10.0.0.1", "10.0.0.2", "10.0.0.3", "10.0.0.4"))) {
            assertThatThrownBy(() -> new MemberResolver(zone, null, 1).lookUp(ALL, 3))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("should resolve to 3 members, but gave");
        }
    }

    @Test
    void retriesAnUnresponsiveDnsServer() {
        Zone zone = pods("10.0.0.1", "10.0.0.2", "10.0.0.3");
        zone.silences = 1;
        assertThat(new MemberResolver(zone, null).lookUp(ALL, 3)).isEqualTo(PODS);
    }

    @Test
    void aMemberMayBeNamedByItsAddressThoughTheListHasNames() {
        List<Member> members = members("localhost:7801", "x=localhost:7802");
        assertThat(MemberResolver.self(members, "127.0.0.1:7802")).isEqualTo(members.get(1));
        assertThatThrownBy(() -> MemberResolver.self(members, "127.0.0.1:7803"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("name one of them");
    }

    /** Responds to one query with PTR records (RFC 1035), or with NXDOMAIN. */
    private static void answerOnce(DatagramSocket socket, String question, String... names) throws IOException {
        DatagramPacket packet = new DatagramPacket(new byte[512], 512);
        socket.receive(packet);
        byte[] asked = Arrays.copyOf(packet.getData(), packet.getLength());
        String text = new String(asked, 12, question.length() + 1, StandardCharsets.US_ASCII);
        boolean known = text.substring(1).replaceAll("[^a-z0-9-]", ".").equals(question);
        int end = 12 + question.length() + 2 + 4;
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(asked, 0, 2);
        out.writeBytes(
                new byte[] {(byte) 0x81, (byte) (known ? 0x80 : 0x83), 0, 1, 0, (byte) (known ? names.length : 0)});
        out.writeBytes(new byte[4]);
        out.write(asked, 12, end - 12);
        for (String name : known ? names : new String[0]) {
            out.writeBytes(new byte[] {(byte) 0xc0, 12, 0, 12, 0, 1, 0, 0, 0, 5, 0, (byte) (name.length() + 2)});
            for (String label : name.split("\\.")) {
                out.write(label.length());
                out.writeBytes(label.getBytes(StandardCharsets.US_ASCII));
            }
            out.write(0);
        }
        socket.send(new DatagramPacket(out.toByteArray(), out.size(), packet.getSocketAddress()));
    }

    @Test
    void namesOfAddressesComeFromTheServer() throws Exception {
        try (DatagramSocket socket = new DatagramSocket(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            Thread server = new Thread(() -> {
                try {
                    answerOnce(socket, "7.2.0.10.in-addr.arpa", "concord-0.concord", "other.example");
                    answerOnce(socket, "7.2.0.10.in-addr.arpa");
                } catch (SocketException e) {
                    return; // closed
                } catch (IOException e) {
                    throw new IllegalStateException(e);
                }
            });
            server.start();
            Dns dns = new Dns.Server("dns://127.0.0.1:" + socket.getLocalPort());
            assertThat(dns.names(address("10.0.2.7"))).containsExactlyInAnyOrder("concord-0.concord", "other.example");
            assertThat(dns.names(address("10.0.2.8"))).isEmpty();
            server.join();
            assertThatThrownBy(() -> dns.names(address("10.0.2.7"))).isInstanceOf(IOException.class);
        }
    }
}
