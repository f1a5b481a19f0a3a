package io.concordcache.benchmarks.ordinary;

import io.concordcache.benchmarks.statements.Model;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.hibernate.Session;

/** The application's code for one request. */
final class Shop {
    static final int CUSTOMERS = 200;
    static final int PRODUCTS = 100;
    static final int CATEGORIES = 20;

    private final Session session;
    private final Request request;
    private final Model.Caching caching;
    private final List<String> page = new ArrayList<>();

    Shop(Session session, Request request, Model.Caching caching) {
        this.session = session;
        this.request = request;
        this.caching = caching;
    }

    /** Returns the lines of the page, of which a write has none. */
    List<String> serve() {
        int choice = request.choice();
        switch (request.action()) {
            case SHOW_CART -> showCart();
            case SHOW_PRODUCT -> showProduct();
            case SHOW_CATEGORY -> showCategory();
            case SHOW_ACCOUNT -> showAccount();
            case ADD_LINE -> cart().add(product());
            case CHANGE_QUANTITY -> choose(cart().lines).ifPresent(line -> line.quantity++);
            case MOVE_LINE -> choose(cart().lines).ifPresent(this::saveForLater);
            case REMOVE_LINE -> choose(cart().lines).ifPresent(this::removeLine);
            case REPLACE_CART -> replaceCart();
            case RENAME_CUSTOMER -> customer().name = "Name " + choice;
            case ADD_ADDRESS -> customer().addAddress(choice + " New Street");
            case EDIT_ADDRESS ->
                choose(customer().addresses).ifPresent(address -> address.street = choice + " Side Street");
            case REMOVE_ADDRESS -> choose(customer().addresses).ifPresent(customer().addresses::remove);
            case REPLACE_WISH -> replaceWish();
            case CHANGE_PRICE -> product().price = BigDecimal.valueOf(choice, 2);
            case CHANGE_CATEGORY -> changeCategory();
            case ADD_REVIEW -> session.persist(Review.of(product(), choice % 5 + 1));
            case EDIT_REVIEW -> choose(product().reviews).ifPresent(review -> review.stars = review.stars % 5 + 1);
        }
        return page;
    }

    private void showCart() {
        Customer customer = customer();
        page.add(customer.name);
        for (Cart cart : customer.carts) {
            page.add(cart.name);
            cart.lines.forEach(line -> page.add(line.quantity + " of " + line.product));
        }
        customer.addresses.forEach(address -> page.add(address.street));
    }

    private void showProduct() {
        Product product = product();
        page.add(product.toString());
        byId(product.categories).forEach(category -> page.add(category.name));
        product.reviews.forEach(review -> page.add(review.stars + " stars"));
    }

    private void showCategory() {
        caching.hint(session.createSelectionQuery("from Category order by name", Category.class))
                .list()
                .forEach(category -> page.add(category.name));
        byId(category().products).forEach(product -> page.add(product.toString()));
    }

    private void showAccount() {
        AuditEntry entry = new AuditEntry();
        entry.customerId = request.customer();
        session.persist(entry);
        session.flush();
        Customer customer = customer();
        page.add(customer.name);
        customer.addresses.forEach(address -> page.add(address.street));
        byId(customer.wishes).forEach(product -> page.add(product.toString()));
    }

    private void saveForLater(CartLine line) {
        cart().lines.remove(line);
        customer().cart(Cart.SAVED).add(line);
    }

    private void removeLine(CartLine line) {
        cart().lines.remove(line);
        session.remove(line);
    }

    private void replaceCart() {
        customer().carts.remove(cart());
        customer().addCart(Cart.CURRENT).add(product());
    }

    private void replaceWish() {
        Set<Product> wishes = customer().wishes;
        choose(wishes).ifPresent(wishes::remove);
        wishes.add(product());
    }

    private void changeCategory() {
        Product product = product();
        choose(product.categories).ifPresent(product::removeFrom);
        product.addTo(category());
    }

    private Customer customer() {
        return session.find(Customer.class, request.customer());
    }

    private Cart cart() {
        return customer().cart(Cart.CURRENT);
    }

    private Product product() {
        return session.find(Product.class, request.product());
    }

    private Category category() {
        return session.find(Category.class, request.category());
    }

    private <T extends BaseEntity> Optional<T> choose(Collection<T> children) {
        return byId(children)
                .skip(request.choice() % Math.max(1, children.size()))
                .findFirst();
    }

    private static <T extends BaseEntity> Stream<T> byId(Collection<T> entities) {
        return entities.stream().sorted(Comparator.comparingLong(entity -> entity.id));
    }
}
