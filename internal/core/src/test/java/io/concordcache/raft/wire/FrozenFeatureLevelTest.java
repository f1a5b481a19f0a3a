package io.concordcache.raft.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.core.ShardCommand;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.core.value.Mutation;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A released feature level never changes, because a member of that release stops at a log entry or snapshot record that
 * it cannot read. The numbers here describe 0.5.0 to 0.7.0; change them only when a higher level is released.
 */
class FrozenFeatureLevelTest {
    private static final int FROZEN_LEVEL = 4;
    private static final int FROZEN_GOLDEN_ENTRIES = 65;
    private static final int FROZEN_SNAPSHOT_TAGS = 24;
    private static final int LEVEL_2_GOLDEN_ENTRIES = 43;
    private static final int LEVEL_3_GOLDEN_ENTRIES = 58;
    private static final int LEVEL_3_SNAPSHOT_TAGS = 20;
    private static final int DIGEST_BYTES = 32;

    private static String needsNextLevel(Object addition) {
        return "feature level " + FROZEN_LEVEL + " is released and frozen, so " + addition + " needs level "
                + (FROZEN_LEVEL + 1) + ", and golden bytes of that level; see \"Formats\" in docs/releases.md";
    }

    private static List<Object> constants(String enumName) throws ClassNotFoundException {
        Object[] constants = Class.forName("io.concordcache.raft." + enumName).getEnumConstants();
        return List.of(constants);
    }

    private static Stream<Command> commands(List<LogEntry> entries) {
        return entries.stream().flatMap(entry -> entry.commands().stream());
    }

    /** Returns the class of a command, and those of its conditions, mutations and shard steps. */
    private static Stream<Class<?>> typesIn(Command command) {
        if (command instanceof Command.Write write) {
            return Stream.of(write, write.when(), write.then()).map(Object::getClass);
        } else if (command instanceof Command.Batch batch) {
            return Stream.concat(
                    Stream.of(batch.getClass()), batch.writes().stream().flatMap(FrozenFeatureLevelTest::typesIn));
        } else if (command instanceof Command.Sharding sharding) {
            return Stream.of(sharding, sharding.step()).map(Object::getClass);
        }
        return Stream.of(command.getClass());
    }

    @Test
    void newCommandsConditionsAndMutationsNeedTheNextLevel() throws IOException {
        List<LogEntry> golden = GoldenBytesTest.goldenEntries();
        Set<Class<?>> frozen = commands(golden.subList(0, FROZEN_GOLDEN_ENTRIES))
                .flatMap(FrozenFeatureLevelTest::typesIn)
                .collect(Collectors.toSet());
        for (Class<?> sealed : List.of(Command.class, Condition.class, Mutation.class, ShardCommand.class)) {
            for (Class<?> type : ShardSamples.casesOf(sealed)) {
                if (!frozen.contains(type)) {
                    assertThat(commands(golden))
                            .filteredOn(command -> typesIn(command).anyMatch(type::equals))
                            .as(needsNextLevel(type.getName()))
                            .isNotEmpty()
                            .allMatch(command -> command.level() > FROZEN_LEVEL);
                }
            }
        }
    }

    @Test
    void releasedCommandsStayAvailableAtTheFrozenLevel() throws IOException {
        assertThat(commands(GoldenBytesTest.goldenEntries().subList(0, FROZEN_GOLDEN_ENTRIES)))
                .allMatch(command -> command.level() <= FROZEN_LEVEL);
    }

    @Test
    void newFormsOfReleasedCommandsNeedTheNextLevel() throws IOException {
        List<LogEntry> golden = GoldenBytesTest.goldenEntries();
        assertThat(commands(golden.subList(FROZEN_GOLDEN_ENTRIES, golden.size())))
                .allMatch(command -> command.level() > FROZEN_LEVEL || command instanceof ControlCommand.SetLevel);
    }

    @Test
    void backupsHaveNoNewRecords() throws IOException {
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        SnapshotCodec.writeBackup(GoldenSamples.machineWithFloors().view(), "cluster", backup);
        assertThat(recordTags(backup.toByteArray())).allMatch(tag -> tag < LEVEL_3_SNAPSHOT_TAGS);
    }

    @Test
    void noCommandMovesBetweenReleasedLevels() throws IOException {
        List<LogEntry> golden = GoldenBytesTest.goldenEntries();
        assertThat(commands(golden.subList(0, LEVEL_2_GOLDEN_ENTRIES))).allMatch(command -> command.level() <= 2);
        assertThat(commands(golden.subList(LEVEL_2_GOLDEN_ENTRIES, LEVEL_3_GOLDEN_ENTRIES)))
                .filteredOn(command -> !(command instanceof ControlCommand.SetLevel))
                .allMatch(command -> command.level() == 3);
        assertThat(commands(golden.subList(LEVEL_3_GOLDEN_ENTRIES, FROZEN_GOLDEN_ENTRIES)))
                .filteredOn(command -> !(command instanceof ControlCommand.SetLevel))
                .allMatch(command -> command.level() == 4);
    }

    /** Catches a new encoding of an existing type, too. */
    @ParameterizedTest
    @CsvSource({
        "wire.CommandTag, 23",
        "wire.WriteCodec$ConditionTag, 9",
        "wire.WriteCodec$MutationTag, 6",
        "wire.ShardCodec$StepTag, 15",
        "wire.RecoveryCodec$Tag, 9",
        "core.Command$Returning, 2",
        "core.value.Outcome$Status, 5",
        "core.shard.Topology$State, 4"
    })
    void newTagsNeedTheNextLevel(String enumName, int frozen) throws ClassNotFoundException {
        List<Object> tags = constants(enumName);
        for (Object added : tags.subList(frozen, tags.size())) {
            assertThat(FeatureLevel.LATEST)
                    .as(needsNextLevel(enumName + "." + added))
                    .isGreaterThan(FROZEN_LEVEL);
        }
    }

    @Test
    void newSnapshotRecordsNeedTheNextLevel() throws IOException, ClassNotFoundException {
        List<Object> tags = constants("wire.SnapshotCodec$Tag");
        Set<Object> atFrozenLevels = new HashSet<>();
        Set<Object> atHigherLevels = new HashSet<>();
        for (String file : GoldenBytesTest.SNAPSHOTS) {
            byte[] snapshot = GoldenBytesTest.snapshot(file);
            Set<Object> met = snapshot[SnapshotCodec.MAGIC.length] <= FROZEN_LEVEL ? atFrozenLevels : atHigherLevels;
            recordTags(snapshot).forEach(tag -> met.add(tags.get(tag)));
        }
        for (Object added : tags.subList(FROZEN_SNAPSHOT_TAGS, tags.size())) {
            assertThat(added)
                    .as(needsNextLevel("the snapshot record " + added))
                    .isNotIn(atFrozenLevels)
                    .matches(atHigherLevels::contains);
        }
        assertThat(atFrozenLevels).hasSameElementsAs(tags.subList(0, FROZEN_SNAPSHOT_TAGS));
    }

    private static List<Byte> recordTags(byte[] snapshot) {
        int start = SnapshotCodec.MAGIC.length + 1;
        ByteBuffer records = ByteBuffer.wrap(snapshot, start, snapshot.length - start - DIGEST_BYTES);
        ByteReader in = new ByteReader(records);
        var _ = in.readBytes();
        List<Byte> tags = new ArrayList<>();
        while (records.hasRemaining()) {
            tags.add(in.readBytes().unwrap()[0]);
        }
        return tags;
    }
}
