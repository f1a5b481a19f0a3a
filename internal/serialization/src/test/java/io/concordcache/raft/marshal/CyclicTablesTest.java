package io.concordcache.raft.marshal;

import static java.util.stream.Collectors.toUnmodifiableMap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.marshal.result.ResultMarshaller;
import java.io.Externalizable;
import java.io.IOException;
import java.io.ObjectInput;
import java.io.ObjectInputStream;
import java.io.ObjectOutput;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Sets and maps in a cycle keep all their keys, although deserialization hashes a key before it has set its fields. */
class CyclicTablesTest {
    private static final StandardMarshaller VALUES =
            new StandardMarshaller(ClassFilter.of(FilterMode.OFF, List.of()), CyclicTablesTest.class.getClassLoader());

    static class Identified implements Serializable {
        Long id;

        @Override
        public boolean equals(Object other) {
            return other instanceof Identified that && Objects.equals(id, that.id);
        }

        @Override
        public int hashCode() {
            return Objects.hashCode(id);
        }
    }

    static class Node extends Identified {
        Set<Node> set;
        Map<Node, Object> map;
        Object extra;
    }

    /** Its keys are merged, but never misplaced. */
    static final class ConstantHash extends Node {
        @Override
        public boolean equals(Object other) {
            return super.equals(other);
        }

        @Override
        public int hashCode() {
            return 1;
        }
    }

    public static final class External implements Externalizable {
        public External() {}

        @Override
        public void writeExternal(ObjectOutput out) throws IOException {
            out.write(new byte[300]);
            out.writeObject(DayOfWeek.MONDAY);
        }

        @Override
        public void readExternal(ObjectInput in) {}
    }

    static final class Nodes extends HashSet<Node> {}

    static final class Labels extends HashMap<Node, Object> {}

    record Tables(String name, Supplier<Set<Node>> set, Supplier<Map<Node, Object>> map) {
        @Override
        public String toString() {
            return name;
        }
    }

    static Stream<Tables> tables() {
        return Stream.of(
                new Tables("plain", HashSet::new, HashMap::new),
                new Tables("linked", LinkedHashSet::new, LinkedHashMap::new),
                new Tables("subclasses", Nodes::new, Labels::new),
                new Tables("concurrent", ConcurrentHashMap::newKeySet, ConcurrentHashMap::new),
                new Tables(
                        "wrapped",
                        () -> Collections.synchronizedSet(new HashSet<>()),
                        () -> Collections.synchronizedMap(new HashMap<>())));
    }

    private static List<Node> graph(Random random, Tables tables, Supplier<Node> type) {
        List<Node> all = new ArrayList<>();
        for (long id = 1; id <= 8; id++) {
            Node node = type.get();
            node.id = id;
            node.set = tables.set.get();
            node.map = tables.map.get();
            all.add(node);
        }
        for (int i = 0; i < 24; i++) {
            all.get(random.nextInt(8)).set.add(all.get(random.nextInt(8)));
            all.get(random.nextInt(8)).map.put(all.get(random.nextInt(8)), "value " + random.nextInt(3));
        }
        return all;
    }

    @SuppressWarnings("unchecked")
    private static <T> T copy(T value) {
        return (T) VALUES.unmarshal(VALUES.marshal(value));
    }

    private static void assertRestored(List<Node> all) {
        List<Node> copies = copy(all);
        assertThat(copies).zipSatisfy(all, (copy, node) -> {
            assertThat(copy.set.size()).isEqualTo(node.set.size());
            assertThat(copy.set.containsAll(node.set)).isTrue();
            assertThat(node.map.equals(copy.map)).isTrue();
            assertThat(copy.set).allMatch(each -> each == copies.get(each.id.intValue() - 1));
            if (node.set instanceof LinkedHashSet) {
                assertThat(copy.set).containsExactlyElementsOf(node.set);
                assertThat(copy.map.keySet()).containsExactlyElementsOf(node.map.keySet());
            }
        });
    }

    @ParameterizedTest
    @MethodSource("tables")
    void randomGraphsAreRestored(Tables tables) {
        Random random = new Random(1);
        for (int round = 0; round < 40; round++) {
            assertRestored(graph(random, tables, round % 2 == 0 ? Node::new : ConstantHash::new));
        }
    }

    @Test
    void otherPartsOfTheStreamDoNotMatter() {
        List<Node> all = graph(new Random(2), tables().findFirst().orElseThrow(), Node::new);
        all.forEach(node -> node.map.put(null, null));
        all.getFirst().extra = Arrays.asList(
                new External(),
                DayOfWeek.MONDAY.name(),
                LocalDate.EPOCH,
                String.class,
                "long".repeat(20_000),
                new long[][] {LongStream.range(0, 9).toArray()},
                new char[] {'a'},
                new IllegalStateException(),
                Map.of(1, 2.0f));
        assertRestored(all);
    }

    @Test
    void aMethodsResultIsCacheable() {
        List<Node> all = graph(new Random(3), tables().findFirst().orElseThrow(), Node::new);
        assertThat(new ResultMarshaller(VALUES, VALUES).findLoss(all)).isNull();
    }

    /** Its id is set only after its member has been read, and so has the table that refers back to it. */
    static final class Team implements Serializable {
        Member aMember;
        Long id;

        @Override
        public boolean equals(Object other) {
            return other instanceof Team that && Objects.equals(id, that.id);
        }

        @Override
        public int hashCode() {
            return Objects.hashCode(id);
        }
    }

    static class Member implements Serializable {
        Object teams;
    }

    static final class CopyingMember extends Member {
        private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
            in.defaultReadObject();
            teams = new HashSet<>((Set<?>) teams);
        }
    }

    static final class GuardedSet extends HashSet<Team> {
        GuardedSet(List<Team> teams) {
            super(teams);
        }

        @Override
        public void clear() {
            throw new UnsupportedOperationException();
        }
    }

    /** Returns the first of twenty teams, all of which are in the table of its member. */
    private static Team team(Member member, Function<List<Team>, Object> table) {
        List<Team> teams = new ArrayList<>();
        for (long id = 1; id <= 20; id++) {
            teams.add(new Team());
            teams.getLast().id = id * 7;
        }
        member.teams = table.apply(teams);
        teams.getFirst().aMember = member;
        return teams.getFirst();
    }

    @Test
    void anImmutableSetFindsItsElements() {
        Team copy = copy(team(new Member(), Set::copyOf));
        Set<?> teams = (Set<?>) copy.aMember.teams;
        assertThat(teams.contains(copy)).isTrue();
        assertThat(teams).hasSize(20).isUnmodifiable();
    }

    @Test
    void anImmutableMapFindsItsKeys() {
        Team copy =
                copy(team(new Member(), all -> all.stream().collect(toUnmodifiableMap(each -> each, each -> each.id))));
        Map<?, ?> teams = (Map<?, ?>) copy.aMember.teams;
        assertThat(teams.get(copy)).isEqualTo(7L);
        assertThat(teams).hasSize(20).isUnmodifiable();
    }

    @Test
    void anImmutableSetWithoutACycleKeepsItsClass() {
        Object teams = team(new Member(), all -> Set.copyOf(all.subList(1, 20))).aMember.teams;
        assertThat(copy(teams)).hasSameClassAs(teams).isEqualTo(teams);
    }

    @Test
    void aResultIsNotCachedIfItsOwnCodeMisplacesAKey() {
        assertThat(new ResultMarshaller(VALUES, VALUES).findLoss(team(new CopyingMember(), HashSet::new)))
                .contains("would not find");
    }

    record Roster(Set<Team> teams) implements Serializable {
        Roster {
            teams = Set.copyOf(teams);
        }
    }

    @Test
    void anEarlierResultWithoutACycleProvesNothing() {
        for (Function<List<Team>, Object> table :
                List.<Function<List<Team>, Object>>of(GuardedSet::new, all -> new Roster(Set.copyOf(all)))) {
            ResultMarshaller results = new ResultMarshaller(VALUES, VALUES);
            assertThat(results.findLoss(team(new Member(), all -> table.apply(all.subList(1, 20)))))
                    .isNull();
            assertThat(results.findLoss(team(new Member(), table))).contains("would not find");
        }
    }

    static class Audited {
        String author;
    }

    static final class Document extends Audited implements Serializable {
        List<Node> nodes;
    }

    @Test
    void aValueWithInheritedFieldsIsRestored() {
        Document document = new Document();
        document.author = "anna";
        document.nodes = graph(new Random(6), tables().findFirst().orElseThrow(), Node::new);
        StandardMarshaller inheriting = VALUES.with(GraphOptions.forValues(1 << 20));
        Document copy = (Document) inheriting.unmarshal(inheriting.marshal(document));
        assertThat(copy.author).isEqualTo("anna");
        assertThat(copy.nodes)
                .zipSatisfy(
                        document.nodes,
                        (read, node) -> assertThat(node.set.equals(read.set)).isTrue());
    }

    static final class Unshared implements Serializable {
        private void writeObject(ObjectOutputStream out) throws IOException {
            out.writeUnshared(new HashMap<>(Map.of("a", "b")));
        }

        private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
            var _ = in.readUnshared();
        }
    }

    @Test
    void anUnsharedTableIsLeftAlone() {
        List<Node> all = graph(new Random(7), tables().findFirst().orElseThrow(), Node::new);
        all.getFirst().extra = new Unshared();
        assertRestored(all);
    }

    static final class Emptying extends Node {
        private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
            in.defaultReadObject();
            set.clear();
        }
    }

    @Test
    void whatAHookRemovesStaysRemoved() {
        List<Node> all = graph(new Random(4), tables().findFirst().orElseThrow(), Emptying::new);
        assertThat(copy(all)).allMatch(node -> node.set.isEmpty());
    }

    static final class Unhashable implements Serializable {
        final Set<Unhashable> others = new HashSet<>();
        boolean isSealed;

        @Override
        public boolean equals(Object other) {
            return other == this;
        }

        @Override
        public int hashCode() {
            if (isSealed) {
                throw new IllegalStateException("not loaded");
            }
            return 0;
        }
    }

    @Test
    void aKeyWithoutAHashCodeStaysInItsSet() {
        Unhashable value = new Unhashable();
        value.others.add(value);
        value.isSealed = true;
        Unhashable copy = copy(value);
        assertThat(copy.others.iterator().next() == copy).isTrue();
    }

    /** All instances are equal until their fields are set, and cannot be hashed afterwards. */
    static final class Fragile implements Serializable {
        final Set<Fragile> all = new HashSet<>();
        Fragile next;
        String state;

        @Override
        public boolean equals(Object other) {
            return other instanceof Fragile that && Objects.equals(state, that.state);
        }

        @Override
        public int hashCode() {
            if (state != null && state.startsWith("sealed")) {
                throw new IllegalStateException("not loaded");
            }
            return 0;
        }
    }

    @Test
    void mergedKeysWithoutAHashCodeFailTheRead() {
        Fragile outer = new Fragile();
        outer.next = new Fragile();
        outer.state = "outer";
        outer.next.all.addAll(List.of(outer, outer.next));
        outer.state = "sealed";
        assertThatThrownBy(() -> copy(outer))
                .isInstanceOf(MarshalException.class)
                .hasMessageContaining("let them use only an identifier");
    }

    /** Violates the specification, which serialization tolerates. */
    static final class WithoutFields implements Serializable {
        long omitted;

        private void writeObject(ObjectOutputStream out) throws IOException {
            out.writeByte(1);
        }

        private void readObject(ObjectInputStream in) throws IOException {
            omitted = in.readByte();
        }
    }

    @Test
    void aClassThatOmitsItsFieldsIsStillRead() {
        List<Node> all = graph(new Random(5), tables().findFirst().orElseThrow(), Node::new);
        all.getFirst().extra = new WithoutFields();
        assertThat(copy(all)).hasSameSizeAs(all).allMatch(node -> HashTableRepair.findsItsKeys(node.set));
    }
}
