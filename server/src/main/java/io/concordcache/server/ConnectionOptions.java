package io.concordcache.server;

import io.concordcache.raft.client.AdminClient;
import io.concordcache.raft.config.CliSettings;
import io.concordcache.raft.config.SettingsLoader;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.shard.ShardClients;
import io.concordcache.raft.shard.route.RoutingStore;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options that say which cluster a command connects to and how it prints its result. */
final class ConnectionOptions {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Mixin
    private ConfigFileOption file = new ConfigFileOption();

    @Option(
            names = "--servers",
            paramLabel = "HOST:PORT",
            description = "servers to connect to, separated by commas (127.0.0.1:7800; CONCORD_SERVERS)")
    private @Nullable List<String> servers;

    @Option(names = "--cluster-name", description = "name of the cluster (concord; CONCORD_CLUSTER_NAME)")
    private @Nullable String clusterName;

    @Option(names = "--timeout", defaultValue = "5s", description = "operation timeout (${DEFAULT-VALUE})")
    private Duration timeout;

    @Option(names = "--output", defaultValue = "table", description = "table or json (${DEFAULT-VALUE})")
    private RecordPrinter.Format format;

    @Mixin
    private TlsOptions tls = new TlsOptions();

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description = "file whose first line is the access token (CONCORD_TOKEN_FILE; the token itself"
                    + " only as CONCORD_TOKEN_VALUE); needs --tls")
    private @Nullable String tokenFile;

    /** Returns the options that were given, by setting key. */
    private Map<String, String> given() {
        Map<String, @Nullable String> all = new LinkedHashMap<>();
        all.put("servers", servers == null ? null : String.join(",", servers));
        all.put("cluster.name", clusterName);
        all.put("token.file", tokenFile);
        tls.addTo(all);
        Map<String, String> given = new LinkedHashMap<>();
        all.forEach((key, text) -> {
            if (text != null) {
                given.put(key, text);
            }
        });
        return given;
    }

    /** Connects to the cluster, and waits until it has a quorum. */
    RoutingStore connect() {
        return ShardClients.connect(settings());
    }

    /** Connects to one of the servers, which needs no quorum. */
    AdminClient connectToServer() {
        return AdminClient.connect(settings());
    }

    private ClientSettings settings() {
        Map<String, String> given = given();
        ConfigFileOption.checkOptions(spec, given);
        ClientSettings settings = CliSettings.load(SettingsLoader.ofThisProcess(), file.path(), given);
        return new ClientSettings(
                settings.clusterName(),
                settings.servers(),
                settings.tls(),
                settings.token(),
                timeout,
                settings.limits());
    }

    RecordPrinter output() {
        return new RecordPrinter(spec.commandLine().getOut(), format);
    }

    /** Prints a message to standard error. */
    void printError(String message) {
        spec.commandLine().getErr().println("concord: " + message);
        spec.commandLine().getErr().flush();
    }

    static CacheInfo cache(RoutingStore store, String name) {
        CacheInfo info = store.cache(name);
        if (info == null) {
            throw new NotFoundException("there is no cache '" + name + "'; " + missingCacheHint(store, name));
        }
        return info;
    }

    private static String missingCacheHint(RoutingStore store, String name) {
        if (store.shardState().identity().isDataShard()) {
            return "these servers are an added shard; connect to the servers of the home shard";
        }
        return store.caches().stream()
                .map(cache -> cache.definition().name())
                .filter(cache -> CacheDefinition.isRegion(cache)
                        && cache.substring(cache.indexOf(':') + 1).equals(name))
                .findFirst()
                .map(cache -> "the Hibernate region of this name is the cache '" + cache + "'")
                .orElse("create it with: concord cache create " + name);
    }
}
