package io.concordcache.raft.settings;

import java.nio.file.Path;
import java.util.Map;

/** Creates the settings of a single node that keeps its data in a directory. */
public final class DurableSettings {
    private DurableSettings() {}

    public static MemberSettings of(Durability durability, Path directory) {
        return RecordCopier.with(MemberSettings.memory(), Map.of("durability", durability, "directory", directory));
    }
}
