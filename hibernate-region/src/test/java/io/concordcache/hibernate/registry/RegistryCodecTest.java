package io.concordcache.hibernate.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.hibernate.compat.statement.MutationType;
import io.concordcache.hibernate.database.DatabaseName;
import io.concordcache.raft.core.value.Bytes;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The hexadecimal values are those of version 1, and must stay readable. */
class RegistryCodecTest {
    private static final UUID DECLARED = new UUID(3, 4);
    private static final Roster ROSTER =
            Roster.EMPTY.declare(DECLARED).withMember(new UUID(1, 2), new Roster.Member(DECLARED, 1));
    private static final Declaration DECLARATION = new Declaration(
            new DatabaseName("H2", "shop", false),
            new Profile(Map.of(
                    new Profile.Interest("t", MutationType.UPDATE, new Target("c", "r", hex("45")), "k"),
                    Set.of("a", "b"))));

    private static Bytes hex(String digits) {
        return Bytes.wrap(HexFormat.of().parseHex(digits));
    }

    @Test
    void readsWhatItWrites() {
        assertThat(RegistryCodec.decodeRoster(RegistryCodec.encode(ROSTER))).isEqualTo(ROSTER);
        assertThat(RegistryCodec.decodeDeclaration(RegistryCodec.encode(DECLARATION)))
                .isEqualTo(DECLARATION);
    }

    @Test
    void readsVersion1() {
        assertThat(RegistryCodec.decodeRoster(hex("01789c6360000346286640a299a03433946661c0548b210700032e0017")))
                .isEqualTo(ROSTER);
        assertThat(
                        RegistryCodec.decodeDeclaration(
                                hex(
                                        "01789c636460f230626029cec82f6000024606c61206b6d00017c7105706c66406c622902090990da49918181319189300bdae06cb")))
                .isEqualTo(DECLARATION);
    }

    @Test
    void rejectsAnUnknownVersion() {
        assertThatThrownBy(() -> RegistryCodec.decodeRoster(hex("02"))).hasMessageContaining("unknown version 2");
    }
}
