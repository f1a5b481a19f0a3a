package io.concordcache.benchmarks.ordinary;

import jakarta.persistence.CascadeType;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OrderBy;
import java.util.ArrayList;
import java.util.List;
import org.hibernate.annotations.OnDelete;
import org.hibernate.annotations.OnDeleteAction;
import org.jspecify.annotations.Nullable;

/** What a customer buys now, or has saved for later. The database deletes its lines with it. */
@Entity
class Cart extends BaseEntity {
    static final String CURRENT = "current";
    static final String SAVED = "saved";

    String name = "";

    @ManyToOne(fetch = FetchType.LAZY)
    @Nullable
    @OnDelete(action = OnDeleteAction.CASCADE)
    Customer customer;

    @OneToMany(mappedBy = "cart", cascade = CascadeType.ALL)
    @OnDelete(action = OnDeleteAction.CASCADE)
    @OrderBy
    List<CartLine> lines = new ArrayList<>();

    void add(Product product) {
        CartLine line = new CartLine();
        line.product = product;
        add(line);
    }

    void add(CartLine line) {
        line.cart = this;
        lines.add(line);
    }
}
