package io.concordcache.raft.marshal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.marshal.copy.ValueTemplate;
import io.concordcache.raft.marshal.copy.ValueTemplates;
import java.beans.PropertyChangeSupport;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

class InheritedFieldsTest {
    private static final ThreadLocal<String> TENANT = new ThreadLocal<>();
    private static final StandardMarshaller PLAIN = new StandardMarshaller(
            ClassFilter.of(FilterMode.DEFAULT, List.of(), Entity.class, Helped.class, Hooked.class, OfTenant.class),
            InheritedFieldsTest.class.getClassLoader());
    private static final StandardMarshaller VALUES = PLAIN.with(GraphOptions.forValues(1 << 20));

    static class Base {
        Object id;
        Object link;
        final UUID uuid = UUID.randomUUID();
        final List<String> tags = new ArrayList<>();
        transient String index;

        @Override
        public boolean equals(Object other) {
            return other instanceof Base that && Objects.equals(id, that.id);
        }

        @Override
        public int hashCode() {
            return Objects.hashCode(id);
        }
    }

    static class Entity extends Base implements Serializable {
        final Set<Entity> neighbours = new HashSet<>();

        Entity(Object id) {
            this.id = id;
        }
    }

    record CompositeId(int first, String second) implements Serializable {}

    /** Returns the decoded value and, where there is one, the near cache's copy. */
    @SuppressWarnings("unchecked")
    private static <T> List<T> hits(T value) {
        assertThat(VALUES.findLoss(value)).isNull();
        T decoded = (T) VALUES.unmarshal(VALUES.marshal(value));
        ValueTemplate template = ValueTemplates.of(VALUES, decoded);
        return template == null ? List.of(decoded) : List.of(decoded, (T) template.instance());
    }

    @Test
    void eachReaderGetsItsOwnInheritedData() {
        Entity entity = new Entity(1L);
        entity.tags.add("new");
        entity.link = new Entity(2L);
        ((Entity) entity.link).link = entity;
        assertThat(hits(entity)).hasSize(2).allSatisfy(hit -> {
            assertThat(List.of(hit.id, hit.uuid, hit.tags, hit.link))
                    .containsExactly(1L, entity.uuid, List.of("new"), entity.link);
            assertThat(((Entity) hit.link).link).isSameAs(hit);

            hit.tags.clear();
        });
    }

    @Test
    void containersFindTheirElements() {
        List<Entity> all = List.of(
                new Entity(1L),
                new Entity(2L),
                new Entity(new CompositeId(1, "a")),
                new Entity(new CompositeId(1, "b")));
        for (Object value : List.of(
                all,
                new ArrayList<>(all),
                new HashSet<>(all),
                Set.copyOf(all),
                Optional.of(all),
                Map.of(all.get(0), all, all.get(2), all))) {
            assertThat(hits(value))
                    .allSatisfy(hit ->
                            assertThat(hit.equals(value) && value.equals(hit)).isTrue());
        }
    }

    @Test
    void aCycleThroughASetIsRestored() {
        Entity parent = new Entity(0L);
        List<Entity> children = List.of(new Entity(1L), new Entity(2L), new Entity(3L));
        parent.neighbours.addAll(children);
        children.forEach(child -> child.neighbours.add(parent));
        assertThat(hits(children.get(1)))
                .allSatisfy(hit -> assertThat(
                                hit.neighbours.iterator().next().neighbours.containsAll(children))
                        .isTrue());
    }

    @Test
    void aRandomGraphIsRestoredOrReported() {
        Random random = new Random(1);
        for (int round = 0; round < 100; round++) {
            List<Entity> all = Stream.of(1, 2, 3, 4, 5).map(Entity::new).toList();
            for (int i = 0; i < 7; i++) {
                all.get(random.nextInt(5)).neighbours.add(all.get(random.nextInt(5)));
                all.get(random.nextInt(5)).link = all.get(random.nextInt(5));
            }
            if (VALUES.findLoss(all) == null) {
                assertThat(hits(all))
                        .allSatisfy(hit -> assertThat(hit).zipSatisfy(all, (copy, entity) -> {
                            assertThat(copy.neighbours.equals(entity.neighbours))
                                    .isTrue();
                            assertThat(copy.link).isEqualTo(entity.link);
                        }));
            }
        }
    }

    static class Helpers {
        final Logger log = LoggerFactory.getLogger(getClass());
        final System.Logger systemLog = System.getLogger("test");
        final Object monitor = new Object();
        ReentrantLock lock = new ReentrantLock();
        final PropertyChangeSupport listeners = new PropertyChangeSupport(this);
        final Comparator<String> order = Comparator.comparing(String::length);
        long id;
    }

    static class Helped extends Helpers implements Serializable {}

    @Test
    void theConstructorProvidesLoggersAndLocks() {
        Helped value = new Helped();
        value.id = 7;
        assertThat(hits(value))
                .hasSize(2)
                .allSatisfy(hit -> {
                    assertThat(hit.id).isEqualTo(7);
                    assertThat(hit.log).isSameAs(value.log);
                })
                .extracting(hit -> hit.lock)
                .doesNotContainNull()
                .doesNotHaveDuplicates();
    }

    static class Tenanted {
        final String tenant = TENANT.get();
        final List<String> tenants = Arrays.asList(TENANT.get());
    }

    static class OfTenant extends Tenanted implements Serializable {}

    @Test
    void theReadersThreadLocalsDoNotReplaceData() {
        TENANT.set("a");
        byte[] bytes = VALUES.marshal(new OfTenant());
        TENANT.remove();
        OfTenant hit = (OfTenant) VALUES.unmarshal(bytes);
        assertThat(hit.tenants).containsExactly(hit.tenant).containsExactly("a");
        bytes = VALUES.marshal(new OfTenant());
        TENANT.set("b");
        hit = (OfTenant) VALUES.unmarshal(bytes);
        TENANT.remove();
        assertThat(hit.tenants).containsOnlyNulls();
    }

    @Test
    void aFieldThatMayDescribeATransientOneIsNotRestored() {
        Entity entity = new Entity(1L);
        entity.index = "built";
        entity.tags.add("indexed");
        assertThat(VALUES.findLoss(entity)).isNotNull();
        assertThat(((Entity) VALUES.unmarshal(VALUES.marshal(entity))).tags).isEmpty();
    }

    static class Opaque {
        String text = "";
    }

    static class Hooked extends Base implements Serializable {
        private void writeObject(ObjectOutputStream out) throws IOException {
            out.defaultWriteObject();
            out.writeUTF(((Opaque) link).text);
        }

        private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
            in.defaultReadObject();
            link = new Opaque();
            ((Opaque) link).text = in.readUTF();
        }
    }

    @Test
    void aHookIsComplemented() {
        Hooked value = new Hooked();
        value.id = 5;
        value.link = new Opaque();
        ((Opaque) value.link).text = "kept";
        assertThat(hits(value))
                .allSatisfy(hit ->
                        assertThat(List.of(hit.id, ((Opaque) hit.link).text)).containsExactly(5, "kept"));
    }

    @Test
    void anUnstorableFieldIsReportedButAccepted() {
        for (Object link : List.of(
                new Opaque(), new byte[2 << 20], new javax.management.BadAttributeValueExpException("rejected"))) {
            Entity entity = new Entity(1L);
            entity.link = link;
            assertThat(VALUES.findLoss(entity)).contains("without their field link");
            assertThat(VALUES.unmarshal(VALUES.marshal(entity))).isEqualTo(entity);
        }
    }

    static class NeedsArgument {
        final int id;

        NeedsArgument(int id) {
            this.id = id;
        }
    }

    static class Unreadable extends NeedsArgument implements Serializable {
        Unreadable() {
            super(1);
        }
    }

    @Test
    void anUnreadableValueIsReportedButAccepted() {
        assertThat(VALUES.findLoss(new Unreadable())).contains("no valid constructor");
        assertThat(VALUES.marshal(new Unreadable())).isEqualTo(PLAIN.marshal(new Unreadable()));
    }

    @Test
    void theFormsWithAndWithoutInheritedFieldsAreCompatible() {
        assertThat(PLAIN.unmarshal(VALUES.marshal(new Entity(1L)))).isEqualTo(new Entity(null));
        byte[] earlier = PLAIN.marshal(new Entity(1L));
        assertThat(VALUES.unmarshal(earlier)).isEqualTo(new Entity(null));
        assertThatThrownBy(() -> ExactReading.of(() -> VALUES.unmarshal(earlier)))
                .matches(e -> ((MarshalException) e).isOfOtherVersion());
    }

    @Test
    void theFilterAppliesToInheritedFields() {
        byte[] bytes = VALUES.marshal(new Entity(new CompositeId(1, "a")));
        StandardMarshaller strict = new StandardMarshaller(
                        ClassFilter.forTypes(Entity.class), getClass().getClassLoader())
                .with(GraphOptions.forValues(1 << 20));
        assertThatThrownBy(() -> strict.unmarshal(bytes)).matches(e -> ((MarshalException) e).isRefusal());
    }

    @Test
    void corruptBytesCauseOnlyMarshalExceptions() {
        byte[] valid = VALUES.marshal(new Entity(1L));
        for (int i = 0; i < valid.length; i++) {
            byte[] flipped = valid.clone();
            flipped[i] ^= 0x41;
            for (byte[] corrupt : List.of(flipped, Arrays.copyOf(valid, i))) {
                try {
                    assertThat(VALUES.unmarshal(corrupt)).isNotNull();
                } catch (MarshalException e) {
                    assertThat(e.getMessage()).hasLineCount(1);
                }
            }
        }
    }
}
