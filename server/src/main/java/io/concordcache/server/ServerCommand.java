package io.concordcache.server;

import io.concordcache.admin.AdminSettings;
import io.concordcache.raft.config.CliOption;
import io.concordcache.raft.config.HostPort;
import io.concordcache.raft.config.ServerSettings;
import io.concordcache.raft.config.SettingsLoader;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.store.ClusterStatus;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.tls.SecuritySettings;
import io.concordcache.raft.tls.TlsSettings;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Spec;

/** Runs a member as a standalone process. */
@Command(
        name = "server",
        description = {
            "Runs a member until it receives SIGTERM or SIGINT.",
            "Each option is a setting, which can also come from a file (--config) or an environment variable, such as"
                    + " CONCORD_MEMBERS for --members. See docs/settings.md."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  concord server",
            "  concord server --admin 127.0.0.1:7900",
            "  concord server --config /etc/concord.yaml",
            "  concord server --members a:7800,b:7800,c:7800 --member a:7800 --directory /var/lib/concord"
        })
final class ServerCommand implements Callable<Integer> {
    private static final Map<String, CliOption> OPTIONS = ServerSettings.options().stream()
            .collect(Collectors.toMap(CliOption::key, Function.identity(), (one, same) -> one, LinkedHashMap::new));

    @Spec
    private CommandSpec spec;

    @Mixin
    private ConfigFileOption file = new ConfigFileOption();

    /** Creates the command with an option for each setting. */
    static CommandLine commandLine() {
        CommandLine command = new CommandLine(new ServerCommand());
        OPTIONS.values()
                .forEach(option -> command.getCommandSpec()
                        .addOption(OptionSpec.builder(option.names().toArray(new String[0]))
                                .type(
                                        option.isSwitch()
                                                ? Boolean.class
                                                : option.isList() ? String[].class : String.class)
                                .paramLabel(option.label())
                                .description(option.description().replace("%", "%%"))
                                .build()));
        return command;
    }

    /** Returns the options that were given, by setting key. */
    private Map<String, String> given() {
        Map<String, String> given = new LinkedHashMap<>();
        OPTIONS.forEach((key, option) -> {
            Object value = spec.findOption(option.names().get(0)).getValue();
            if (value != null) {
                given.put(key, value instanceof String[] several ? String.join(",", several) : value.toString());
            }
        });
        return given;
    }

    private ServerSettings settings() {
        Map<String, String> given = given();
        ConfigFileOption.checkOptions(spec, given);
        return ServerSettings.load(SettingsLoader.ofThisProcess(), file.path(), given);
    }

    @Override
    public Integer call() throws InterruptedException {
        ServerSettings settings = settings();
        AdminSettings adminSettings = adminSettings(settings);
        enableTracingAutoconfiguration();
        ClusterSettings cluster = Objects.requireNonNull(settings.member().cluster());
        Member self = cluster.self();
        String clusterName = settings.member().clusterName();
        ServerRuntime runtime = new ServerRuntime(adminSettings);
        Runtime.getRuntime().addShutdownHook(new Thread(runtime::close, "concord-end"));
        MemberStore store = runtime.start(settings);
        if (store != null) {
            ClusterStatus status = store.admin().status();
            System.out.println(
                    cluster.joining() && !cluster.hasDynamicMembership()
                            ? self + " waits to be added to cluster '" + clusterName + "': concord members add " + self
                            : "serving cluster '" + clusterName + "' as " + self + ": "
                                    + status.members().size() + " member"
                                    + (status.members().size() == 1 ? "" : "s") + ", leader " + status.leaderName());
            String url = runtime.adminUrl();
            if (url != null) {
                System.out.println("administered at " + url);
            }
        }
        runtime.awaitClosed();
        return 0;
    }

    /**
     * Enables autoconfiguration of an OpenTelemetry SDK on the class path, unless the user has configured otherwise.
     */
    private static void enableTracingAutoconfiguration() {
        if (System.getenv("OTEL_JAVA_GLOBAL_AUTOCONFIGURE_ENABLED") == null) {
            System.getProperties().putIfAbsent("otel.java.global-autoconfigure.enabled", "true");
        }
    }

    private static @Nullable AdminSettings adminSettings(ServerSettings settings) {
        HostPort admin = settings.admin();
        if (admin == null) {
            return null;
        }
        SecuritySettings security = settings.member().security();
        TlsSettings tls = security.tls();
        return AdminSettings.of(
                new InetSocketAddress(admin.host(), admin.port()),
                tls == null
                        ? null
                        : new TlsSettings(
                                tls.certificate(),
                                tls.key(),
                                tls.keystore(),
                                tls.keystorePasswordFile(),
                                tls.keystorePassword(),
                                tls.trust(),
                                settings.adminRequiresCertificate()),
                security.accessFile());
    }
}
