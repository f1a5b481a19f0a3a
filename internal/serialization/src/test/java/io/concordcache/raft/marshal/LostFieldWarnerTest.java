package io.concordcache.raft.marshal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.log.LogLines;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Java serialization silently omits the fields of a superclass that is not Serializable. */
class LostFieldWarnerTest {
    static class Base {
        long id;
    }

    static class Order extends Base implements Serializable {
        String name = "tea";
    }

    /** Its constructor recreates its state. */
    static class Harmless {
        static int count;
        final Object lock = new Object();
        transient int hash = 7;
    }

    static class OfHarmless extends Harmless implements Serializable {
        String name = "tea";
    }

    static class Careful extends Base implements Serializable {
        private void writeObject(ObjectOutputStream out) throws IOException {
            out.defaultWriteObject();
            out.writeLong(id);
        }

        private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
            in.defaultReadObject();
            id = in.readLong();
        }
    }

    private final StandardMarshaller marshaller = new StandardMarshaller(
            ClassFilter.forTypes(Order.class, OfHarmless.class, Careful.class),
            getClass().getClassLoader());

    @Test
    void warnsOnceAboutALostField() {
        try (LogLines log = new LogLines("io.concordcache")) {
            for (Object value : List.of(new Order(), new Order(), List.of(new Order()))) {
                assertThat(marshaller.unmarshal(marshaller.marshal(value))).isNotNull();
            }
            assertThat(log.all())
                    .singleElement()
                    .asString()
                    .contains("Order are read from a cache without their field id")
                    .contains("superclass " + Base.class.getName(), "java.io.Serializable");
        }
    }

    @Test
    void doesNotWarnAboutARejectedObject() {
        try (LogLines log = new LogLines("io.concordcache")) {
            assertThatThrownBy(() -> marshaller.marshal(new Base())).isInstanceOf(MarshalException.class);
            assertThat(log.all()).isEmpty();
        }
    }

    @Test
    void doesNotWarnAboutRecreatedOrCustomWrittenFields() {
        OfHarmless harmless = (OfHarmless) marshaller.unmarshal(marshaller.marshal(new OfHarmless()));
        assertThat(harmless.name).isEqualTo("tea");
        assertThat(harmless.hash).isEqualTo(7);
        assertThat(harmless.lock).isNotNull();
        Careful careful = new Careful();
        careful.id = 5;
        assertThat(((Careful) marshaller.unmarshal(marshaller.marshal(careful))).id)
                .isEqualTo(5);
    }
}
