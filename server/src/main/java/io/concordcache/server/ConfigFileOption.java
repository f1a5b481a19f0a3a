package io.concordcache.server;

import io.concordcache.raft.config.CliOption;
import io.concordcache.raft.config.ConfigurationException;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The {@code --config} option. */
final class ConfigFileOption {
    @Option(
            names = "--config",
            paramLabel = "FILE",
            defaultValue = "${env:CONCORD_CONFIG}",
            description = "configuration file; environment variables and options override it (CONCORD_CONFIG)")
    private @Nullable String path;

    /** Returns the file's path, or null if none is given. */
    @Nullable
    String path() {
        return path;
    }

    /**
     * Validates each option in isolation.
     *
     * @param options the values by setting key
     * @throws ParameterException if one is invalid, which yields the exit code of a usage error
     */
    static void checkOptions(CommandSpec spec, Map<String, String> options) {
        try {
            CliOption.check(options);
        } catch (ConfigurationException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        }
    }
}
