package io.concordcache.examples.jakarta;

import java.io.Serializable;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** An ordinary bean that serves as a cache key. */
public final class Basket implements Serializable {
    private static final long serialVersionUID = 1;

    private final String item;
    private final int quantity;

    Basket(String item, int quantity) {
        this.item = item;
        this.quantity = quantity;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Basket basket && item.equals(basket.item) && quantity == basket.quantity;
    }

    @Override
    public int hashCode() {
        return Objects.hash(item, quantity);
    }

    @Override
    public String toString() {
        return quantity + " " + item;
    }
}
