package io.concordcache.faults;

import java.io.IOException;
import java.nio.file.Path;

/** Provokes the wrong response of a {@link Canary}. */
interface CanaryTrial {
    /** Begins no further attempt after this many seconds. A control run passes {@link Canary#NONE}. */
    CanaryRun.Result run(Canary canary, long seed, long seconds, Path output) throws IOException;
}
