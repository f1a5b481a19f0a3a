package io.concordcache.hibernate.differential;

import static org.hibernate.annotations.CacheConcurrencyStrategy.READ_WRITE;

import jakarta.persistence.Embeddable;
import jakarta.persistence.EmbeddedId;
import jakarta.persistence.Entity;
import jakarta.persistence.MappedSuperclass;
import java.io.Serializable;
import java.util.Objects;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.annotations.NaturalId;
import org.hibernate.annotations.NaturalIdCache;
import org.hibernate.type.SqlTypes;

/** Entities with values and ids whose transient or inherited fields Java serialization omits. */
final class SerializedEntities {
    private SerializedEntities() {}

    /** Not serializable. */
    public static class Goods {
        public String maker;
    }

    /** By its number, a value has data in the transient field, in the inherited field, or in neither. */
    public static class Details extends Goods implements Serializable {
        public int size;
        private transient String sku;
        private transient Object lock;

        static Details of(int number) {
            Details details = new Details();
            details.lock = new Object();
            details.size = number;
            details.sku = number % 3 == 1 ? "v" + number : null;
            details.maker = number % 3 == 2 ? "v" + number : null;
            return details;
        }

        public String getSku() {
            return sku;
        }

        public void setSku(String sku) {
            this.sku = sku;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Details && toString().equals(other.toString());
        }

        @Override
        public int hashCode() {
            return size;
        }

        @Override
        public String toString() {
            return "Details(" + size + ", " + sku + ", " + maker + ")";
        }
    }

    @Entity(name = "Product")
    @Cache(usage = READ_WRITE)
    static class Product extends Row {
        @JdbcTypeCode(SqlTypes.JSON)
        Details details;
    }

    /** Not serializable. */
    @MappedSuperclass
    static class InHarbour {
        int harbour;
    }

    @Embeddable
    static class BerthId extends InHarbour implements Serializable {
        int place;

        static BerthId of(int number) {
            BerthId id = new BerthId();
            id.harbour = number / 2;
            id.place = number % 2;
            return id;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof BerthId that && harbour == that.harbour && place == that.place;
        }

        @Override
        public int hashCode() {
            return Objects.hash(harbour, place);
        }

        @Override
        public String toString() {
            return "BerthId(" + harbour + ", " + place + ")";
        }
    }

    @Entity(name = "Berth")
    @Cache(usage = READ_WRITE)
    @NaturalIdCache
    static class Berth {
        @EmbeddedId
        BerthId id;

        @NaturalId(mutable = true)
        String code;

        int amount;
    }
}
