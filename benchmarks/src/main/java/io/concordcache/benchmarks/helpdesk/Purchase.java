package io.concordcache.benchmarks.helpdesk;

import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Index;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.Table;
import org.jspecify.annotations.Nullable;

/** An order of a customer. */
@Entity
@Table(indexes = @Index(columnList = "customer_id"))
public class Purchase extends BaseEntity {
    @ManyToOne(fetch = FetchType.LAZY)
    @Nullable
    Customer customer;

    String item = "";
    int cents;

    public static Purchase of(Customer customer, int choice) {
        Purchase order = new Purchase();
        order.customer = customer;
        order.item = "Item " + choice;
        order.cents = choice % 10_000;
        return order;
    }

    @Override
    public String toString() {
        return "Order " + id + ": " + item + " for " + cents;
    }
}
