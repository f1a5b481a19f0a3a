package io.concordcache.raft.config;

import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** For each setting, a value other than its default, and the settings that it needs. */
final class SettingSamples {
    static final String SELF = "127.0.0.1:7800";

    private static final String THREE = SELF + ",127.0.0.1:7801,127.0.0.1:7802";

    /**
     * @param needs set with and without the sample; may hold the setting itself, with the value that the sample replaces
     * @param companions set only with the sample, because they are refused without it
     */
    record Sample(String value, Map<String, String> needs, Map<String, String> companions) {}

    private final Map<String, Sample> samples = new HashMap<>();
    private final Path files;

    SettingSamples(Path files) throws IOException {
        this.files = files;
        Files.writeString(files.resolve("token"), "t".repeat(40));
        Files.writeString(files.resolve("members"), "127.0.0.1:7805\n");
        // With an address as the name, and a directory that knows its member, members.dns sends no DNS query.
        Path known = Files.createDirectories(files.resolve("known"));
        Files.writeString(
                known.resolve(ClusterSettings.MEMBER_FILE),
                ClusterSettings.MEMBER_ID + "=" + Member.parse("127.0.0.1:7806").id());
        Map<String, String> disk = Map.of("durability", "disk", "directory", known.toString());
        Map<String, String> trust = Map.of("tls.trust", file("ca.pem"));
        Map<String, String> identity = with(trust, "tls.certificate", file("a.pem"), "tls.key", file("a.key"));
        Map<String, String> tls = with(identity, "tls.enabled", "true");
        Map<String, String> keystore = with(trust, "tls.enabled", "true", "tls.keystore", file("a.p12"));

        add("cluster.name", "shop");
        add("durability", "fsync", disk);
        add("directory", file("data"), disk);
        add("listen", "127.0.0.1:7810");
        add("plaintext", "allowed");
        samples.put("tls.enabled", new Sample("true", Map.of(), identity));
        add("tls.certificate", file("b.pem"), tls);
        add("tls.key", file("b.key"), tls);
        add("tls.keystore", file("b.p12"), keystore);
        add("tls.keystore-password-file", file("password"), keystore);
        add("tls.keystore-password", "changeit", keystore);
        add("tls.trust", file("other-ca.pem"), tls);
        add("tls.client-certificate", "optional", tls);
        add("access.file", file("access"), tls);
        add("token.file", file("token"), tls);
        add("token.value", "v".repeat(40), tls);
        add("members", "127.0.0.1:7804");
        samples.put("members.dns", new Sample("127.0.0.1:7806", disk, Map.of("members", "none", "members.count", "1")));
        samples.put("members.file", new Sample(file("members"), Map.of(), Map.of("members", "none")));
        add("members.count", "1", with(disk, "members", "none", "members.dns", "127.0.0.1:7806"));
        add("members.voters", "3");
        add("members.away", "40s", Map.of("members.voters", "3"));
        add("lost-majority", "start-empty");
        add("member", "127.0.0.1:7801", Map.of("members", THREE, "member", SELF));
        add("join", "true");
        add("servers", "127.0.0.1:7803");
        add("start-without-servers", "true");
        add("operation-timeout", "7s");
        add("read-lease", "off");
        add("read-lease-keep-alive", "off");
        add("feature-level", "4");
        add("link-compression", "lz4");
        add("snapshot.entries", "500");
        add("snapshot.bytes", "1MB");
        add("snapshot.interval", "1m");
        add("memory.max", "32MB");
        add("limits.key", "1KB");
        add("limits.value", "64KB");
        add("limits.log-entry", "1MB");
        add("limits.connections", "50");
        add("limits.connections-per-address", "20");
        add("limits.caches", "30");
        add("shard.name", "b", Map.of("shard.home", "127.0.0.1:7700"));
        add("shard.home", "127.0.0.1:7700");
        add("admin", "127.0.0.1:7900");
        add("admin-client-certificate", "required", with(tls, "admin", "127.0.0.1:7900"));
        add("serialization.allow", "com.example.**");
        add("serialization.filter", "strict");
        add("serialization.single-node", "reject");
        add("serialization.max-depth", "25");

        add("max-entries", "5");
        add("max-bytes", "2KB");
        add("time-to-live", "1h");
        add("refresh-after", "1m");
        add("application", "shop");
        add("declared", "true");
        add("discoverable", "true");
        add("partitioned", "true");
        add("statistics", "true");
        add("management", "true");
        add("read-level", "eventual");
        add("near-cache", "off");
        add("near-cache-max-entries", "2");
        add("near-cache-max-staleness", "3s");
        add("marshaller", "json");
        add("compression", "lz4");
        add("compression-threshold", "8KB", Map.of("caches.default.compression", "lz4"));
    }

    Sample of(Setting<?> setting) {
        return Objects.requireNonNull(
                samples.get(setting.key()), () -> "add a sample of " + setting.key() + " to SettingSamples");
    }

    /** A copy with further keys and values. */
    static Map<String, String> with(Map<String, String> base, String... pairs) {
        Map<String, String> all = new TreeMap<>(base);
        for (int i = 0; i < pairs.length; i += 2) {
            all.put(pairs[i], pairs[i + 1]);
        }
        return all;
    }

    private void add(String key, String value) {
        add(key, value, Map.of());
    }

    private void add(String key, String value, Map<String, String> needs) {
        samples.put(key, new Sample(value, needs, Map.of()));
    }

    private String file(String name) {
        return files.resolve(name).toString();
    }
}
