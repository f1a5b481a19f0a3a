package io.concordcache.faults;

import java.util.Arrays;
import java.util.stream.Collectors;

/** The read lease duration of a run's members. */
enum ReadLeaseOption {
    /** The product's default. */
    SHORT("1s", 1_000),
    /** Long enough to outlast a partition and the following snapshot installation. */
    LONG("15s", 15_000),
    OFF("off", 0);

    private final String text;
    private final long millis;

    ReadLeaseOption(String text, long millis) {
        this.text = text;
        this.millis = millis;
    }

    /** Returns the setting's value. */
    String text() {
        return text;
    }

    long millis() {
        return millis;
    }

    /** Returns the lease for a seed; consecutive seeds cycle through all values. */
    static ReadLeaseOption of(long seed) {
        return values()[(int) Math.floorMod(seed, (long) values().length)];
    }

    static ReadLeaseOption parse(String text) {
        return Arrays.stream(values())
                .filter(each -> each.text.equals(text))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("--read-lease must be one of "
                        + Arrays.stream(values()).map(ReadLeaseOption::text).collect(Collectors.joining(", "))
                        + ", not "
                        + text));
    }
}
