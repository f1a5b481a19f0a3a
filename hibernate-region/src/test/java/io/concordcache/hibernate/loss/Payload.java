package io.concordcache.hibernate.loss;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.Externalizable;
import java.io.IOException;
import java.io.ObjectInput;
import java.io.ObjectInputStream;
import java.io.ObjectOutput;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.math.BigDecimal;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** An application's value, which is stored as JSON. Java serialization loses a field of some implementations. */
@JsonTypeInfo(use = JsonTypeInfo.Id.CLASS)
public interface Payload extends Serializable {
    ObjectMapper JSON = new ObjectMapper().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);

    Payload with(String sku);

    /** Returns all that the application can see. */
    String text();

    static String toJson(Payload payload) {
        try {
            return payload == null ? null : JSON.writeValueAsString(payload);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(e);
        }
    }

    static Payload fromJson(String json) {
        try {
            return json == null ? null : JSON.readValue(json, Payload.class);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(e);
        }
    }

    class Plain implements Payload {
        public String sku;

        @Override
        public Payload with(String value) {
            sku = value;
            return this;
        }

        @Override
        public String text() {
            return sku;
        }
    }

    class Transient implements Payload {
        private transient Object lock;
        private transient String sku;

        public String getSku() {
            return sku;
        }

        public void setSku(String sku) {
            this.sku = sku;
        }

        @Override
        public Payload with(String value) {
            lock = new Object();
            sku = value;
            return this;
        }

        @Override
        public String text() {
            return sku;
        }
    }

    class Article {
        public String sku;
    }

    class Inheriting extends Article implements Payload {
        @Override
        public Payload with(String value) {
            sku = value;
            return this;
        }

        @Override
        public String text() {
            return sku;
        }
    }

    class Labelled {
        @JsonIgnore
        String label;
    }

    /** The inherited field is not in the column, but each load computes it. */
    class Deriving extends Labelled implements Payload {
        private String sku;

        public String getSku() {
            return sku;
        }

        public void setSku(String sku) {
            this.sku = sku;
            label = "article " + sku;
        }

        @Override
        public Payload with(String value) {
            setSku(value);
            return this;
        }

        @Override
        public String text() {
            return label;
        }
    }

    /** Hibernate reads the field from the column, but never writes it. */
    class OnlyRead implements Payload {
        private transient String sku;

        public String getSku() {
            return sku;
        }

        @JsonProperty(access = JsonProperty.Access.WRITE_ONLY)
        public void setSku(String sku) {
            this.sku = sku;
        }

        @Override
        public Payload with(String value) {
            sku = value;
            return this;
        }

        @Override
        public String text() {
            return sku;
        }
    }

    /** Java serialization reads a tree's decimals as doubles. */
    class Decimal implements Payload {
        public JsonNode tree;

        @Override
        public Payload with(String value) {
            tree = JSON.createObjectNode().set("sums", JSON.createArrayNode().add(new BigDecimal(value)));
            return this;
        }

        @Override
        public String text() {
            return tree.toString();
        }
    }

    /** Its column differs each time. */
    class Stamped extends Plain {
        private static final AtomicLong WRITES = new AtomicLong();

        private transient Object lock;

        @Override
        public Payload with(String value) {
            lock = new Object();
            return super.with(value);
        }

        @JsonProperty(access = JsonProperty.Access.READ_ONLY)
        public long getStamp() {
            return WRITES.incrementAndGet();
        }
    }

    /** Writes itself completely. Its parts have no {@code equals}, so each copy has another order. */
    class Complete extends Plain implements Externalizable {
        public Set<Plain> parts = new HashSet<>();

        public Complete() {}

        @Override
        public Payload with(String value) {
            IntStream.range(0, 5).forEach(i -> parts.add((Plain) new Plain().with("p" + i)));
            return super.with(value);
        }

        @Override
        public void writeExternal(ObjectOutput out) throws IOException {
            out.writeObject(sku);
            out.writeObject(parts);
        }

        @Override
        @SuppressWarnings("unchecked")
        public void readExternal(ObjectInput in) throws IOException, ClassNotFoundException {
            sku = (String) in.readObject();
            parts = (Set<Plain>) in.readObject();
        }
    }

    class Omitting extends Plain implements Externalizable {
        public Omitting() {}

        @Override
        public void writeExternal(ObjectOutput out) {}

        @Override
        public void readExternal(ObjectInput in) {}
    }

    class Nesting implements Payload {
        public Set<Payload> parts = new HashSet<>();

        @Override
        public Payload with(String value) {
            parts.add(new Transient().with(value));
            return this;
        }

        @Override
        public String text() {
            return parts.iterator().next().text();
        }
    }

    /** Its transient fields are not in the column. A copy of its set has another order. */
    class Helped extends Plain {
        public Set<Integer> sizes = new HashSet<>(1024);
        private transient Object lock;
        private transient int uses;

        @Override
        public Payload with(String value) {
            lock = new Object();
            uses++;
            IntStream.of(900, 33, 65, 2, 17).forEach(sizes::add);
            return super.with(value);
        }

        public void setSizes(Set<Integer> values) {
            sizes.addAll(values);
        }

        @Override
        public String text() {
            return sku + sizes.stream().sorted().map(String::valueOf).collect(Collectors.joining());
        }
    }

    /** The transient field is not in the column, but each load fills it. */
    class Filled extends Plain {
        private final transient String prefix = new String("article ");

        @Override
        public String text() {
            return prefix + sku;
        }
    }

    /** Both {@code equals} and the column ignore letter case. */
    class Email implements Payload {
        private String address;

        public String getAddress() {
            return address.toLowerCase(Locale.ROOT);
        }

        @Override
        public Payload with(String value) {
            address = value;
            return this;
        }

        @Override
        public String text() {
            return getAddress();
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Email that && address.equalsIgnoreCase(that.address);
        }

        @Override
        public int hashCode() {
            return getAddress().hashCode();
        }
    }

    /** Writes its transient field itself. */
    class Restoring extends Transient {
        private void writeObject(ObjectOutputStream out) throws IOException {
            out.writeObject(getSku());
        }

        private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
            setSku((String) in.readObject());
        }
    }
}
