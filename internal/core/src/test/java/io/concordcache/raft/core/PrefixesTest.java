package io.concordcache.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.value.Bytes;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.From;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.Size;

class PrefixesTest {
    @Provide
    Arbitrary<Bytes> keys() {
        return Arbitraries.of((byte) 0, (byte) 0x7f, (byte) 0x80, (byte) 0xff)
                .array(byte[].class)
                .ofMaxSize(4)
                .map(Bytes::wrap);
    }

    @Property(tries = 500)
    void searchesAgreeWithAScan(@ForAll @Size(max = 40) List<@From("keys") Bytes> all, @ForAll("keys") Bytes key) {
        NavigableMap<Bytes, Bytes> map = new TreeMap<>();
        all.forEach(each -> map.put(each, each));

        assertThat(Prefixes.covering(map, key))
                .containsExactlyInAnyOrderElementsOf(
                        map.keySet().stream().filter(key::startsWith).toList());
        assertThat(Prefixes.under(map, key).keySet())
                .containsExactlyElementsOf(map.keySet().stream()
                        .filter(each -> each.startsWith(key))
                        .toList());
    }
}
