package io.concordcache.benchmarks.ordinary;

import jakarta.persistence.CascadeType;
import jakarta.persistence.Entity;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.ManyToMany;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OrderBy;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The owner of addresses, carts and a wish list. */
@Entity
class Customer extends BaseEntity {
    String name = "";

    @OneToMany(cascade = CascadeType.ALL, orphanRemoval = true)
    @JoinColumn(name = "customer_id")
    @OrderBy
    List<Address> addresses = new ArrayList<>();

    @OneToMany(mappedBy = "customer", cascade = CascadeType.ALL, orphanRemoval = true)
    @OrderBy("name")
    List<Cart> carts = new ArrayList<>();

    @ManyToMany
    Set<Product> wishes = new HashSet<>();

    void addAddress(String street) {
        Address address = new Address();
        address.street = street;
        addresses.add(address);
    }

    Cart addCart(String cartName) {
        Cart cart = new Cart();
        cart.name = cartName;
        cart.customer = this;
        carts.add(cart);
        return cart;
    }

    Cart cart(String cartName) {
        return carts.stream()
                .filter(cart -> cart.name.equals(cartName))
                .findFirst()
                .orElseThrow();
    }
}
