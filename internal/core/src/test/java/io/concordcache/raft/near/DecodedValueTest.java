package io.concordcache.raft.near;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import org.junit.jupiter.api.Test;

class DecodedValueTest {
    private static Entry entry(int value, long version) {
        return Entry.of(Bytes.wrap(new byte[] {(byte) value}), version, Expiry.NEVER);
    }

    @Test
    void aReusedVersionIsAnotherEntry() {
        DecodedValue<String> decoded = new DecodedValue<>(0, entry(1, 7), "one") {};
        assertThat(decoded.isDecodedFrom(entry(1, 7))).isTrue();
        assertThat(decoded.isDecodedFrom(entry(1, 8))).isFalse();
        assertThat(decoded.isDecodedFrom(entry(2, 7))).isFalse();
    }
}
