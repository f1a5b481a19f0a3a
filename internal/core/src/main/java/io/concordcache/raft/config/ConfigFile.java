package io.concordcache.raft.config;

import io.concordcache.raft.tls.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLConnection;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.DocumentStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.MappingEndEvent;
import org.snakeyaml.engine.v2.events.MappingStartEvent;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.events.SequenceEndEvent;
import org.snakeyaml.engine.v2.events.StreamEndEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.parser.ParserImpl;
import org.snakeyaml.engine.v2.scanner.StreamReader;

/**
 * Reads the configuration file: one YAML document with a mapping of settings. Nested mappings and dotted keys are
 * equivalent.
 *
 * <p>Works on parser events and builds no objects, so each value keeps its line number and text such as {@code 1_000}
 * is not converted. Anchors, aliases and tags are rejected, so that a small file cannot expand into a large one.
 */
final class ConfigFile {
    static final String NOT_XML =
            " is XML, like the configuration of Ehcache, Hazelcast or Infinispan, but Concord reads YAML;"
                    + " docs/migration.md has the equivalent settings";

    private static final Pattern XML = Pattern.compile("\\s*+<[?!\\w]");
    private static final int MAX_BYTES = 1 << 20;
    private static final int MAX_DEPTH = 16;
    /** The start of a line up to its value. A no-break space there is never part of a value. */
    private static final Pattern BEFORE_VALUE = Pattern.compile(
            "^\\h*+(?:-\\h|(?:[\\w.*-]++|\"[^\"\\h\\v]*+\")\\h*+:(?:\\h*+$|(?! )\\h*+))?", Pattern.MULTILINE);

    private static final Set<String> NOTHING = Set.of("", "~", "null");

    private final String file;
    private final StreamReader reader;
    private final Iterator<Event> events;
    private final Map<String, RawValue> values = new LinkedHashMap<>();

    private ConfigFile(String file, String content) {
        this.file = file;
        String text = BEFORE_VALUE
                .matcher(content)
                .replaceAll(start -> Matcher.quoteReplacement(TextFile.withPlainSpaces(start.group())));
        LoadSettings settings = LoadSettings.builder().setLabel(file).build();
        this.reader = new StreamReader(settings, text);
        // The module of SnakeYAML Engine 3 does not export its Parse class.
        this.events = new ParserImpl(settings, reader);
    }

    /**
     * Reads a file.
     *
     * @param path relative to the working directory of the JVM, or absolute
     */
    static List<RawValue> read(String path) {
        return read(path, FileSystems.getDefault());
    }

    /** Reads a file of the given file system. */
    static List<RawValue> read(String path, FileSystem fileSystem) {
        Path file;
        try {
            file = fileSystem.getPath(path);
        } catch (InvalidPathException e) {
            throw new ConfigurationException(
                    "the configuration file " + MessageText.quote(path) + " is not a valid path", e);
        }
        String shown = "the configuration file " + MessageText.quote(path);
        String absolute = " (" + file.toAbsolutePath() + ")";
        if (Files.isDirectory(file)) {
            throw new ConfigurationException(shown + absolute + " is a directory; name the file in it");
        }
        try (InputStream in = Files.newInputStream(file)) {
            return parse(path, in.readNBytes(MAX_BYTES + 1));
        } catch (NoSuchFileException e) {
            throw new ConfigurationException(shown + absolute + " does not exist; create it, or name another", e);
        } catch (AccessDeniedException e) {
            throw new ConfigurationException(shown + absolute + " is not readable by this process", e);
        } catch (IOException e) {
            throw new ConfigurationException(shown + absolute + " cannot be read: " + e.getMessage(), e);
        }
    }

    /** Reads a resource of the class path. */
    static List<RawValue> read(String resource, ClassLoader loader) {
        URL url = loader.getResource(resource);
        if (url == null) {
            throw new ConfigurationException("the configuration " + MessageText.quote(resource)
                    + " is not on the class path of the class loader " + loader
                    + "; add it, or pass the class loader that has it");
        }
        try {
            return read("classpath:" + resource, url);
        } catch (IOException e) {
            throw new ConfigurationException(
                    "the configuration " + MessageText.quote(resource) + " on the class path (" + url
                            + ") cannot be read: " + e.getMessage(),
                    e);
        }
    }

    /** Reads a file in an archive, {@code jar:file:/app.jar!/concord.yaml}. */
    @SuppressWarnings("deprecation") // URI rejects a path with spaces
    static List<RawValue> readJar(String url) {
        try {
            return read(url, new URL(url));
        } catch (IOException e) {
            throw new ConfigurationException(
                    "the configuration file " + MessageText.quote(url) + " cannot be read: " + e.getMessage(), e);
        }
    }

    private static List<RawValue> read(String shown, URL url) throws IOException {
        URLConnection connection = url.openConnection();
        // A cached jar could be stale, or be closed while other code uses it.
        connection.setUseCaches(false);
        try (InputStream in = connection.getInputStream()) {
            return parse(shown, in.readNBytes(MAX_BYTES + 1));
        }
    }

    static List<RawValue> parse(String file, byte[] bytes) {
        if (bytes.length > MAX_BYTES) {
            throw new ConfigurationException(
                    file + " is larger than 1MB, the limit for a configuration file; name another file");
        }
        String content = TextFile.decode(bytes);
        if (XML.matcher(content).lookingAt()) {
            throw new ConfigurationException(file + NOT_XML);
        }
        if (content.indexOf('\0') >= 0) { // the parser would only call it a special character
            throw new ConfigurationException(file + " " + TextFile.NOT_UTF_8);
        }
        try {
            return new ConfigFile(file, content).document();
        } catch (MarkedYamlEngineException e) {
            Optional<Mark> mark = e.getProblemMark();
            throw new ConfigurationException(
                    place(file, mark) + ": invalid YAML: " + MessageText.line(String.valueOf(e.getProblem())), e);
        } catch (YamlEngineException e) {
            throw new ConfigurationException(MessageText.line(file + ": invalid YAML: " + e.getMessage()), e);
        }
    }

    private Event nextEvent() {
        try {
            return events.next();
        } catch (NumberFormatException e) { // the parser does not check these escapes
            throw new ConfigurationException(
                    place(file, reader.getMark())
                            + ": invalid YAML: an escape is incomplete or out of range; put text with a backslash in single quotes",
                    e);
        }
    }

    private List<RawValue> document() {
        Event event = nextEvent();
        while (!(event instanceof DocumentStartEvent)) {
            if (event instanceof StreamEndEvent) {
                return List.of();
            }
            event = nextEvent();
        }
        Event root = nextEvent();
        if (root instanceof MappingStartEvent start) {
            rejectUnsupportedSyntax(start);
            mapping("", 1);
        } else if (!(root instanceof ScalarEvent scalar && isNull(scalar))) {
            throw problem(root, "the file must contain settings, such as durability: memory");
        }
        nextEvent();
        Event end = nextEvent();
        if (!(end instanceof StreamEndEvent)) {
            throw problem(end, "the file has a second YAML document; keep one");
        }
        return new ArrayList<>(values.values());
    }

    /** Reads a mapping and returns whether it had any keys. */
    private boolean mapping(String parent, int depth) {
        Map<String, Event> keys = new HashMap<>();
        for (Event event = nextEvent(); !(event instanceof MappingEndEvent); event = nextEvent()) {
            if (event instanceof NodeEvent node) {
                rejectUnsupportedSyntax(node);
            }
            if (!(event instanceof ScalarEvent key)) {
                throw problem(event, "a key must be plain text");
            }
            Event first = keys.putIfAbsent(key.getValue(), key);
            if (first != null) {
                throw problem(
                        key,
                        "the key " + MessageText.quote(key.getValue()) + " also appears on line " + line(first)
                                + "; keep one");
            }
            value(parent.isEmpty() ? key.getValue() : parent + "." + key.getValue(), key, depth);
        }
        return !keys.isEmpty();
    }

    private void value(String path, ScalarEvent key, int depth) {
        Event event = nextEvent();
        if (event instanceof NodeEvent node) {
            rejectUnsupportedSyntax(node);
        }
        Setting<?> setting = SettingTable.find(path);
        if (event instanceof ScalarEvent scalar) {
            if (!isNull(scalar)) {
                add(path, scalar.getValue(), key);
            } else if (setting != null || !SettingTable.isSection(path)) {
                refuseUnknown(setting, path, key);
                throw problem(key, path + " has no value; give it one or remove the line");
            }
        } else if (event instanceof MappingStartEvent) {
            if (setting != null) {
                throw problem(key, path + " takes a value, not a section; write " + forms(setting));
            }
            if (depth == MAX_DEPTH) {
                throw problem(key, "the sections are nested too deeply");
            }
            if (!mapping(path, depth + 1) && !path.startsWith(SettingTable.CACHES) && !SettingTable.isSection(path)) {
                refuseUnknown(null, path, key);
            }
        } else {
            refuseUnknown(setting, path, key);
            if (setting != null && !setting.type().list()) {
                throw problem(key, path + " takes one value, not a list; write " + forms(setting));
            }
            add(path, sequence(path), key);
        }
    }

    private String sequence(String path) {
        List<String> items = new ArrayList<>();
        for (Event event = nextEvent(); !(event instanceof SequenceEndEvent); event = nextEvent()) {
            if (event instanceof NodeEvent node) {
                rejectUnsupportedSyntax(node);
            }
            if (!(event instanceof ScalarEvent item) || isNull(item)) {
                throw problem(event, "an item of the list " + path + " must be plain text");
            }
            items.add(item.getValue());
        }
        return String.join(",", items);
    }

    private void add(String path, String text, ScalarEvent key) {
        RawValue value = new RawValue(path, text, Origin.file(file, line(key)));
        RawValue first = values.putIfAbsent(path, value);
        if (first != null) {
            throw problem(key, path + " is also set at " + first.origin() + "; keep one");
        }
    }

    private void refuseUnknown(@Nullable Setting<?> setting, String path, ScalarEvent key) {
        if (setting == null) {
            throw UnknownSettings.unknown(path, Origin.file(file, line(key)));
        }
    }

    private void rejectUnsupportedSyntax(NodeEvent node) {
        if (node instanceof ScalarEvent scalar && !TextFile.isDecoded(scalar.getValue())) {
            throw problem(node, "this text " + TextFile.NOT_UTF_8);
        }
        if (node instanceof AliasEvent || node.getAnchor().isPresent()) {
            String name = node.getAnchor().map(Anchor::getValue).orElse("");
            throw problem(
                    node, "anchors and aliases are not allowed (" + MessageText.quote(name) + "); write the value out");
        }
        Optional<String> tag = Optional.empty();
        if (node instanceof ScalarEvent scalar) {
            tag = scalar.getTag();
        } else if (node instanceof CollectionStartEvent start) {
            tag = start.getTag();
        }
        if (tag.isPresent()) {
            throw problem(node, "tags are not allowed (" + MessageText.quote(tag.get()) + "); write the plain value");
        }
    }

    private static boolean isNull(ScalarEvent scalar) {
        return scalar.isPlain() && NOTHING.contains(scalar.getValue());
    }

    private static String forms(Setting<?> setting) {
        return setting.type().forms();
    }

    private static int line(Event event) {
        return event.getStartMark().map(mark -> mark.getLine() + 1).orElse(0);
    }

    private static String place(String file, Optional<Mark> mark) {
        return mark.map(m -> file + ":" + (m.getLine() + 1) + ":" + (m.getColumn() + 1))
                .orElse(file);
    }

    private ConfigurationException problem(Event event, String text) {
        return new ConfigurationException(place(file, event.getStartMark()) + ": " + MessageText.line(text));
    }
}
