package io.concordcache.raft.config;

/**
 * Where an effective value came from.
 *
 * @param source the kind of source
 * @param detail the file and line, or the name of the variable, property or option; may be empty
 */
public record Origin(Source source, String detail) {
    /** The kinds of sources, in increasing precedence. */
    public enum Source {
        /** Not configured. */
        DEFAULT,
        /** The configuration file. */
        FILE,
        /** The query of the cache manager's URI. */
        URI,
        /** An environment variable. */
        ENVIRONMENT,
        /** A system property of this JVM. */
        SYSTEM_PROPERTY,
        /** The application's MicroProfile Config, which includes the two sources above. */
        MICROPROFILE,
        /** The {@code Properties} passed with the URI. */
        PROPERTIES,
        /** An option of the command line. */
        OPTION
    }

    static final Origin DEFAULT = new Origin(Source.DEFAULT, "");
    static final Origin QUERY = new Origin(Source.URI, "");

    static Origin file(String file, int line) {
        return new Origin(Source.FILE, file + ":" + line);
    }

    static Origin environment(String variable) {
        return new Origin(Source.ENVIRONMENT, variable);
    }

    static Origin systemProperty(String name) {
        return new Origin(Source.SYSTEM_PROPERTY, name);
    }

    static Origin properties(String name) {
        return new Origin(Source.PROPERTIES, name);
    }

    static Origin option(String name) {
        return new Origin(Source.OPTION, name);
    }

    /** Formats the origin for messages: {@code conf/concord.yaml:7}, {@code environment CONCORD_DURABILITY}. */
    @Override
    public String toString() {
        return switch (source) {
            case DEFAULT -> "default";
            case FILE -> MessageText.line(detail);
            case URI -> "URI";
            case ENVIRONMENT -> "environment " + MessageText.shorten(detail);
            case SYSTEM_PROPERTY -> "system property " + MessageText.shorten(detail);
            case MICROPROFILE -> "MicroProfile Config " + MessageText.line(detail);
            case PROPERTIES -> "properties " + MessageText.shorten(detail);
            case OPTION -> "option " + MessageText.shorten(detail);
        };
    }
}
