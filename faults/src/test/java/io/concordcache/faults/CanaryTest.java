package io.concordcache.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.lease.ReadLeases;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class CanaryTest {
    private static byte[] content(String name) throws Exception {
        try (InputStream in = ReadLeases.class.getClassLoader().getResourceAsStream(name + ".class")) {
            return in.readAllBytes();
        }
    }

    /** Otherwise the agent would silently leave a guard in place. */
    @ParameterizedTest
    @EnumSource
    void theAgentFindsEachGuard(Canary canary) throws Exception {
        for (Map.Entry<String, List<String>> guard : canary.guards().entrySet()) {
            byte[] content = content(guard.getKey());
            assertThat(Canary.without(guard.getValue(), content)).isNotEqualTo(content);
        }
        assertThat(Canary.parse(ReportText.lower(canary))).isEqualTo(canary);
    }

    @Test
    void rejectsAMissingGuard() {
        assertThatThrownBy(() -> Canary.without(List.of("guess"), content("io/concordcache/raft/lease/ReadLeases")))
                .hasMessageContaining("guess");
        assertThatThrownBy(
                        () -> Canary.without(List.of("revoke/guess"), content("io/concordcache/raft/lease/ReadLeases")))
                .hasMessageContaining("revoke/guess");
    }

    /** A sample class to instrument. */
    public static final class Guarded {
        public boolean may() {
            return false;
        }

        public long upTo(long index) {
            return index;
        }

        public String known(int number) {
            return "one of " + number;
        }

        public void check() {
            throw new IllegalStateException("no");
        }

        public void write() throws IOException {
            throw new IOException("disk failure");
        }

        public int other() {
            return 7;
        }

        private long last = 1;

        private void forget(String why, long until) {
            throw new IllegalStateException(why + until);
        }

        public long remember(long number) {
            forget("before", number);
            last = number;
            return last;
        }
    }

    @Test
    void guardMethodsAreStubbedOut() throws Exception {
        byte[] without = Canary.without(
                List.of("may", "upTo", "known", "check", "remember/forget", "remember/last", "write/IOException"),
                content(Guarded.class.getName().replace('.', '/')));
        ClassLoader loader = new ClassLoader(getClass().getClassLoader()) {
            @Override
            protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                return name.equals(Guarded.class.getName())
                        ? defineClass(name, without, 0, without.length)
                        : super.loadClass(name, resolve);
            }
        };
        Class<?> changed = loader.loadClass(Guarded.class.getName());
        Object guarded = changed.getConstructor().newInstance();
        assertThat(changed.getMethod("may").invoke(guarded)).isEqualTo(true);
        assertThat(changed.getMethod("upTo", long.class).invoke(guarded, 3L)).isEqualTo(Long.MAX_VALUE);
        assertThat(changed.getMethod("known", int.class).invoke(guarded, 3)).isNull();
        assertThat(changed.getMethod("check").invoke(guarded)).isNull();
        assertThat(changed.getMethod("write").invoke(guarded)).isNull();
        assertThat(changed.getMethod("other").invoke(guarded)).isEqualTo(7);
        assertThat(changed.getMethod("remember", long.class).invoke(guarded, 3L))
                .as("neither a call nor a field")
                .isEqualTo(1L);
    }
}
