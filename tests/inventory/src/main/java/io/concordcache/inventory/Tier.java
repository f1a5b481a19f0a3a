package io.concordcache.inventory;

import java.util.Locale;
import java.util.Set;

/** A set of tests that one command must run; see "Test tiers" in docs/testing.md. */
enum Tier {
    DEFAULT("mvn verify"),
    FULL("mvn verify -Pfull"),
    LONG("tests/run all");

    private final String command;

    Tier(String command) {
        this.command = command;
    }

    static Tier ofTags(Set<String> tags) {
        if (tags.contains("long")) {
            return LONG;
        }
        return tags.contains("slow") || tags.contains("system") ? FULL : DEFAULT;
    }

    String command() {
        return command;
    }

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
