package io.concordcache.jcache;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.marshal.MarshalException;
import io.concordcache.raft.marshal.Marshaller;
import javax.cache.Cache;
import javax.cache.CacheManager;
import org.junit.jupiter.api.Test;

/** Tests an application's own value marshaller. */
class ValueMarshallerTest extends JCacheFixture {
    /** Neither serializable nor immutable. */
    private static final class Note {
        String text;

        Note(String text) {
            this.text = text;
        }
    }

    private record NoteMarshaller(String version) implements Marshaller {
        @Override
        public byte[] marshal(Object value) {
            return (version + ((Note) value).text).getBytes(UTF_8);
        }

        @Override
        public Object unmarshal(byte[] bytes) {
            String stored = new String(bytes, UTF_8);
            if (!stored.startsWith(version)) {
                throw MarshalException.ofOtherVersion("not " + version, null);
            }
            return new Note(stored.substring(version.length()));
        }
    }

    private Cache<String, Note> open(CacheManager in, String version) {
        return in.createCache(
                name,
                ConcordConfiguration.builder(String.class, Note.class)
                        .valueMarshaller(new NoteMarshaller(version))
                        .build());
    }

    @Test
    void storesAnyValueByValue() {
        Cache<String, Note> cache = open(manager, "v1:");
        cache.put("k", new Note("stored"));
        for (int hit = 0; hit < 3; hit++) {
            Note read = requireNonNull(cache.get("k"));
            assertThat(read.text).isEqualTo("stored");
            read.text = "changed";
        }
        assertThat(requireNonNull(open(managerOfOtherLoader(), "v1:").get("k")).text)
                .isEqualTo("stored");
    }

    @Test
    void aValueOfAnotherVersionIsAMiss() {
        open(manager, "v1:").put("k", new Note("old"));
        Cache<String, Note> newer = open(managerOfOtherLoader(), "v2:");
        assertThat(newer.get("k")).isNull();
        assertThat(newer.putIfAbsent("k", new Note("new"))).isTrue();
    }
}
