package io.concordcache.raft.config;

import java.util.stream.Collectors;

/** Generates the settings reference from the table that the parser uses. */
final class SettingsReference {
    private static final String INTRODUCTION = """
            # Settings

            This page is generated from `SettingTable`. Do not edit it by hand.

            ## Where settings come from

            A later source overrides an earlier one:

            1. the defaults below;
            2. the file that the cache manager's URI names;
            3. the query of that URI;
            4. environment variables `CONCORD_…`: the key in upper case, with `_` for `.` and `-`. They cannot name a \
            cache or a pattern, only `CONCORD_CACHES_DEFAULT_…`;
            5. system properties `concord.…`: the key with this prefix;
            6. the application's [MicroProfile Config](#microprofile-config), for the default URI;
            7. the `Properties` passed to `getCacheManager(uri, classLoader, properties)`: the key with or without \
            the prefix `concord.`. Unrelated properties are ignored.

            Every value is validated, even if it is overridden. An unknown key, a key given twice in one source and \
            a value out of range are errors, in every source; the message names the source and the allowed values. \
            Variables that Kubernetes adds for services, such as `CONCORD_SERVICE_HOST`, are ignored, and so are \
            `CONCORD_CONFIG`, `CONCORD_JAVA_OPTS`, `CONCORD_HOME` and `CONCORD_VERSION`.

            `manager.unwrap(ConcordCacheManager.class).describeSettings()` returns the effective values with their origins.

            ## MicroProfile Config

            In Quarkus and Jakarta EE servers, each setting is also a property with the prefix `concord.` in \
            `application.properties`, `microprofile-config.properties` or any other config source. Profiles, \
            expressions, indexed lists and quoted cache names work. An environment variable can set a value for a \
            named cache only to override one from another source: `CONCORD_CACHES_QUOTES_MAX_ENTRIES` overrides \
            `concord.caches.quotes.max-entries`.

            The properties configure the default cache manager, and a second-level cache without a URI. Other URIs \
            ignore them, with a warning. A misspelled setting is an error; other unknown properties cause a warning, \
            because they may be the application's own. [`concord.hibernate.*`](hibernate-reference.md#settings) configures the \
            second-level cache.

            ## Kinds of node

            Each setting below lists the kinds of node that it applies to:

            | kind | description |
            |---|---|
            | single node | an application without `members` or `servers`; it opens no port |
            | member | an application with `members`, `members.dns` or `members.file` |
            | server | `concord server` |
            | client | an application with `servers` |

            A client fails to start if it has a node setting \
            that is only for members, such as `directory`. The other kinds fail with one that is only for \
            clients, such as `token.file`. \
            Other settings that do not apply to the node are ignored, as are those that lack a prerequisite, such as \
            `members.count` without `members.dns`. One warning at startup lists them with their origins. A value \
            that equals the default is neither rejected nor listed.

            ## The cache manager's URI

            | URI | meaning |
            |---|---|
            | `concord:local` | a single node; the default |
            | `concord:file:/etc/concord.yaml` | settings from a file; a relative path is resolved against the working \
            directory of the JVM |
            | `file:/etc/concord.yaml`, `file:/C:/app/concord.yaml`, `jar:file:/app.jar!/concord.yaml` | the same, in the forms that frameworks pass |
            | `concord:classpath:concord.yaml` | settings from a resource, found by the cache manager's class loader |
            | `concord://a:7800,b:7800` | a client of these servers |

            Each form accepts a query: `concord:local?durability=disk&directory=/var/lib/concord`. Write `%26` for `&`, \
            `%23` for `#`, `%25` for `%`, `%20` for a space. No file is read unless the URI names it: a \
            `concord.yaml` that happens to be on the class path has no effect, and a node without settings warns of it.

            `CacheManager.getURI()` returns the URI as written, unless it contains `,`, `=`, `?` or `*`. Tools \
            such as Micrometer build MBean names from the URI, where these characters are special, so they are \
            encoded: `concord://a:7800,b:7800` becomes `concord:uri:concord://a:7800%2Cb:7800`. Both forms identify \
            the same manager.

            ## The server and the commands

            `concord server` reads the same settings from the file named by `--config` or `CONCORD_CONFIG`, from \
            environment variables, from system properties (`CONCORD_JAVA_OPTS`) and from options, in increasing precedence. For example, the option \
            `--snapshot-entries 50000` sets `snapshot.entries`. Without `members` it is a one-member cluster \
            at `listen`, by default 127.0.0.1:7800. With a `directory`, `durability` defaults to `disk`. \
            It ignores environment variables that are only for clients, and warns about them. There is no warning if \
            `CONCORD_SERVERS` names this server, because the variables are then meant for commands such as \
            `concord status` on the same machine.

            The other commands take `servers`, `cluster.name`, `tls.…` and `token.…` from the same sources, and ignore \
            the member settings.

            ## The file

            YAML in UTF-8 or UTF-16: one document, a mapping. Nested sections and dotted keys are equivalent. Anchors, aliases \
            and tags are not allowed. An empty file means the defaults. Comments may be in Windows-1252.

            ```yaml
            durability: disk
            directory: /var/lib/concord
            snapshot:
              entries: 50000
            caches:
              default:
                max-entries: 20000
              carts:
                max-bytes: 256MB
                time-to-live: 30m
              "orders.*":
                max-entries: unlimited
                max-bytes: unlimited
            ```

            ## Value syntax

            - Durations: `250ms`, `30s`, `5m`, `2h`, `1d`, or ISO-8601 such as `PT1M30S`; a unit is required.
            - Sizes: `64MB`, `64MiB`, `512KB`, `1.5GB`, `1Gi`, `1TB`; a plain number is bytes. K, Ki, KB and KiB all mean \
            1024 bytes, and so on.
            - Switches: `true`, `on` or `yes`; `false`, `off` or `no`. Words are case-insensitive.
            - Paths: a leading `~` is the home directory. `${NAME}`, or a leading `$NAME`, is an environment variable or a \
            system property; an unset or empty one is an error. If a file or a non-empty directory exists under the literal \
            name, it is used instead, with a warning.
            - `none` unsets a value that an earlier source has set, where the setting allows it.
            """;

    private static final String CACHES = """

            ## Settings of caches

            `caches.NAME.…` applies to the cache of that name, `caches.PATTERN.…` to every cache whose name matches \
            (`*` matches any characters), and `caches.default.…` to all caches. Each setting is resolved separately, \
            and the most specific key wins: the name, then the pattern with the most characters besides `*`, then the \
            default. The order of sources matters only for identical \
            keys. So `caches.carts.max-entries` in a file wins over `CONCORD_CACHES_DEFAULT_MAX_ENTRIES`, \
            although variables override files. These rules apply within one node; for \
            bounds and TTL, \
            see also the [precedence among servers, applications and commands](operations.md#changing-a-cache).
            """;

    private SettingsReference() {}

    /** Returns the text of {@code docs/settings.md}. */
    static String markdown() {
        StringBuilder out = new StringBuilder(INTRODUCTION);
        out.append("\n## Settings of the node\n");
        SettingTable.NODE.forEach(
                setting -> describe(out, setting.key(), setting, Setting.variable(setting.key()), ""));
        out.append(CACHES);
        for (Setting<?> setting : SettingTable.CACHE) {
            String variable = Setting.variable(SettingTable.cacheKey(SettingTable.DEFAULT_CACHE, setting));
            describe(out, SettingTable.cacheKey("NAME", setting), setting, variable, " for `caches.default`");
        }
        return out.toString();
    }

    private static void describe(
            StringBuilder out, String key, Setting<?> setting, String variable, String variableSuffix) {
        out.append("\n### `").append(key).append("`\n\n");
        out.append(setting.description()).append("\n\n");
        String written = setting.shownDefault();
        line(
                out,
                "Applies to",
                setting.roles().stream().sorted().map(NodeRole::label).collect(Collectors.joining(", ")));
        line(out, "Value", setting.type().unit());
        line(out, "Allowed", setting.type().allowed().replace("*", "\\*"));
        line(out, "Default", written.isEmpty() ? "empty" : written);
        line(out, "Environment", "`" + variable + "`" + variableSuffix);
        line(out, "Option of `concord server`", ServerSettings.option(setting));
        if (setting.type().unit().equals("word")) {
            line(out, "Trade-off", (setting.tooSmall() + " " + setting.tooLarge()).strip());
        } else {
            line(out, "Too low", setting.tooSmall());
            line(out, "Too high", setting.tooLarge());
        }
        line(out, "Secret", setting.secret() ? "never shown" : "");
    }

    private static void line(StringBuilder out, String label, String text) {
        if (!text.isEmpty()) {
            out.append("- ").append(label).append(": ").append(text).append('\n');
        }
    }
}
