package io.concordcache.raft.config;

import io.concordcache.raft.config.SettingSamples.Sample;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Each setting of the table in each role, with and without its prerequisites. A test passes each cell through a source of
 * settings; the cell must then change what the role {@linkplain ConsumedSettings consumes}, or be named by an error or a warning.
 */
public final class SettingsMatrix {
    private final List<Cell> cells = new ArrayList<>();

    /** Loads a cell's setting from one source, and its {@linkplain Cell#others other settings} from anywhere. */
    public interface Source {
        ConsumedSettings load(Cell cell) throws IOException;
    }

    /** @param files a directory for the files that samples name */
    public SettingsMatrix(Path files) throws IOException {
        SettingSamples samples = new SettingSamples(files);
        for (NodeRole role : NodeRole.values()) {
            for (Setting<?> setting : SettingTable.NODE) {
                addCells(role, setting, setting.key(), samples.of(setting));
            }
            for (Setting<?> setting : SettingTable.CACHE) {
                for (String cache : List.of(SettingTable.DEFAULT_CACHE, ConsumedSettings.CACHE)) {
                    addCells(role, setting, SettingTable.cacheKey(cache, setting), samples.of(setting));
                }
            }
        }
    }

    private void addCells(NodeRole role, Setting<?> setting, String key, Sample sample) {
        boolean hasPrerequisites =
                !sample.needs().isEmpty() || !sample.companions().isEmpty();
        Map<String, String> base = new TreeMap<>(base(role));
        Outcome bare = reference(role, base);
        cells.add(new Cell(role, setting, key, sample.value(), base, bare, !hasPrerequisites));
        if (hasPrerequisites) {
            Map<String, String> others = new TreeMap<>(base);
            others.putAll(sample.needs());
            Outcome without = reference(role, others);
            others.putAll(sample.companions());
            // A role that the setting is not for may refuse the prerequisites, or be turned into another role by them.
            boolean keepsRole = without.consumed != null && without.consumed.role() == role;
            if (setting.appliesTo(role) || keepsRole) {
                cells.add(new Cell(role, setting, key, sample.value(), others, without, true));
            }
        }
    }

    private static Map<String, String> base(NodeRole role) {
        return switch (role) {
            case SINGLE_NODE, SERVER -> Map.of();
            case MEMBER -> Map.of("members", SettingSamples.SELF);
            case CLIENT -> Map.of("servers", SettingSamples.SELF);
        };
    }

    /** The cells of applications. */
    public List<Cell> applicationCells() {
        return cells.stream().filter(cell -> cell.role != NodeRole.SERVER).toList();
    }

    List<Cell> serverCells() {
        return cells.stream().filter(cell -> cell.role == NodeRole.SERVER).toList();
    }

    /**
     * Returns the problems of the cells when they come from this source.
     *
     * @param warnings receives the warnings that are logged; cleared for each cell
     */
    public static List<String> problems(List<Cell> cells, Source source, List<String> warnings) {
        List<String> problems = new ArrayList<>();
        for (Cell cell : cells) {
            warnings.clear();
            Outcome outcome = Outcome.of(cell.role, cell.all(), () -> source.load(cell));
            String problem = cell.problem(outcome, List.copyOf(warnings));
            if (problem != null) {
                problems.add(cell + ": " + problem);
            }
        }
        return problems;
    }

    /** Loads from the source that accepts every setting: properties, or a server's options with secrets as variables. */
    private static Outcome reference(NodeRole role, Map<String, String> settings) {
        return Outcome.of(role, settings, () -> {
            if (role != NodeRole.SERVER) {
                return ConsumedSettings.of(new SettingsLoader(Map.of(), Map.of())
                        .load(null, SettingsMatrix.class.getClassLoader(), properties(settings)));
            }
            Map<String, String> options = new TreeMap<>();
            Map<String, String> variables = new TreeMap<>();
            settings.forEach((key, value) -> {
                if (Objects.requireNonNull(SettingTable.find(key)).secret()) {
                    variables.put(Setting.variable(key), value);
                } else {
                    options.put(key, value);
                }
            });
            return ConsumedSettings.of(ServerSettings.load(new SettingsLoader(variables, Map.of()), null, options));
        });
    }

    static Properties properties(Map<String, String> settings) {
        Properties properties = new Properties();
        properties.putAll(settings);
        return properties;
    }

    private record Outcome(@Nullable ConsumedSettings consumed, String error) {
        static Outcome of(NodeRole role, Map<String, String> settings, Callable<ConsumedSettings> load) {
            if (settings.containsKey("members.dns") && !settings.containsKey("members.count")) {
                Thread.currentThread().interrupt(); // ends the wait of a minute for three addresses
            }
            try {
                return new Outcome(load.call(), "");
            } catch (ConfigurationException e) {
                String error = String.valueOf(e.getMessage());
                return new Outcome(
                        error.contains("should resolve to 3") ? ConsumedSettings.waitingForDns(role) : null, error);
            } catch (Exception e) {
                throw new AssertionError(role + " " + settings, e);
            } finally {
                var _ = Thread.interrupted();
            }
        }
    }

    /** One setting with its sample value in one role. */
    public static final class Cell {
        private final NodeRole role;
        private final Setting<?> setting;
        private final String key;
        private final String value;
        private final Map<String, String> others;
        private final @Nullable String replaced;
        private final Outcome without;
        private final Outcome expected;
        private final boolean isComplete;

        private Cell(
                NodeRole role,
                Setting<?> setting,
                String key,
                String value,
                Map<String, String> others,
                Outcome without,
                boolean isComplete) {
            this.role = role;
            this.setting = setting;
            this.key = key;
            this.value = value;
            this.others = new TreeMap<>(others);
            this.replaced = this.others.remove(key);
            this.without = without;
            this.isComplete = isComplete;
            this.expected = reference(role, all());
        }

        /** The full key, without a prefix. */
        public String key() {
            return key;
        }

        public String value() {
            return value;
        }

        /** The environment variable of the key. */
        public String variable() {
            return Setting.variable(key);
        }

        /** The settings that make the role, and the prerequisites. */
        public Map<String, String> others() {
            return others;
        }

        /** A value for a source of lower precedence, which the cell's value must override. */
        public String overridden() {
            if (replaced != null) {
                return replaced;
            }
            return setting.defaultValue() == null && setting.type().word() == null ? "false" : setting.shownDefault();
        }

        private Map<String, String> all() {
            return SettingSamples.with(others, key, value);
        }

        private @Nullable String problem(Outcome outcome, List<String> warnings) {
            ConsumedSettings consumed = outcome.consumed;
            if (consumed == null) {
                return problemOfRefusal(outcome.error);
            }
            if (without.consumed == null) {
                return "the prerequisites are refused: " + without.error;
            }
            if (expected.consumed != null && !consumed.isSameAs(expected.consumed)) {
                return "the result differs from that of other sources";
            }
            if (setting.secret() && warnings.toString().contains(value)) {
                return "a warning shows the secret";
            }
            boolean isWarned = warnings.stream().anyMatch(line -> line.contains(" " + key + " ("));
            if (consumed.isSameAs(without.consumed)) {
                if (!isWarned) {
                    return "SILENT: no effect and no message";
                }
                return setting.appliesTo(role) && isComplete ? "declared for the role, but without effect" : null;
            }
            if (isWarned) {
                // The warning states this side effect: listen changes the class filter of a single node.
                return key.equals("listen") && role == NodeRole.SINGLE_NODE
                        ? null
                        : "has an effect, but is reported as ignored";
            }
            return setting.appliesTo(consumed.role()) ? null : "has an effect, but is not declared for the role";
        }

        private @Nullable String problemOfRefusal(String error) {
            boolean isNamed = error.contains(variable())
                    || Pattern.compile("(?<![\\w.-])" + Pattern.quote(key) + "(?![\\w.-])")
                            .matcher(error)
                            .find();
            if (!isNamed) {
                return "the error does not name it: " + error;
            }
            boolean isOfSource = error.contains("could expose it") || error.contains("a variable cannot name a cache");
            if (isOfSource || !isComplete) {
                return null;
            }
            return setting.appliesTo(role) || !mayBeRefused() ? "refused: " + error : null;
        }

        /** Release 0.2.0 refused only the node settings of members on a client, and the reverse. The rest must start. */
        private boolean mayBeRefused() {
            if (role == NodeRole.CLIENT) {
                return !key.startsWith("caches.") && !key.startsWith("admin") && !key.startsWith("serialization.");
            }
            return key.startsWith("token.") || key.equals("servers") || key.equals("start-without-servers");
        }

        @Override
        public String toString() {
            return key + " on a " + role.label() + (isComplete ? "" : " without its prerequisites");
        }
    }
}
