package io.concordcache.raft.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.util.Map;
import javax.management.ObjectName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ManagerUriTest {
    private static final ClassLoader LOADER = ManagerUriTest.class.getClassLoader();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "concord://a:7800,b:7800,c:7800",
                "concord:local?members=a:7800,b:7800&member=a:7800&directory=/a%2Cb+c%3D",
                "concord:local?caches.o*.max-entries=5",
                "file:/etc/a,b.yaml",
                "concord:file:/etc/a,b.yaml"
            })
    void specialCharactersAreEncodedAndDecoded(String text) throws Exception {
        URI uri = URI.create(text);
        URI fit = ManagerUri.encode(uri);
        ObjectName name = new ObjectName("x:manager=" + fit.toString().replace(':', '.') + ",cache=y");
        assertThat(name.isPattern()).isFalse();
        assertThat(name.getKeyPropertyList()).hasSize(2);
        assertThat(ManagerUri.decode(fit)).isEqualTo(uri);
        assertThat(ManagerUri.encode(fit)).isEqualTo(fit);
    }

    @ParameterizedTest
    @ValueSource(strings = {"concord:local", "concord:file:/etc/a%2Cb.yaml", "concord://a:7800"})
    void aSafeUriIsUnchanged(String text) {
        URI uri = URI.create(text);
        assertThat(ManagerUri.encode(uri)).isSameAs(uri);
        assertThat(ManagerUri.decode(uri)).isSameAs(uri);
    }

    @Test
    void bothFormsHaveTheSameSettings() {
        URI uri = URI.create("concord:local?cluster.name=x&operation-timeout=2s");
        SettingsLoader loader = new SettingsLoader(Map.of(), Map.of());
        assertThat(loader.load(ManagerUri.encode(uri), LOADER, null)).isEqualTo(loader.load(uri, LOADER, null));
    }
}
