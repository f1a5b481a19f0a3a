package io.concordcache.benchmarks.application.shop;

import jakarta.persistence.LockModeType;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.hibernate.Session;
import org.hibernate.StatelessSession;

/** Serves one request in a session. The constants describe the data of {@code shop.sql}. */
public final class Shop {
    public static final int PRODUCTS = 1000;

    private static final int CATEGORIES = 25;
    private static final int MODELS = 100;
    private static final int VARIANTS = 3;
    private static final int PARTS = 100;
    private static final int PAGE_SIZE = 20;
    private static final int STATELESS_ROWS = 20;
    private static final long FIRST_NEW_PART = 1_000_000;

    private final Session session;
    private final StringBuilder page = new StringBuilder();
    private final List<String> values = new ArrayList<>();

    Shop(Session session) {
        this.session = session;
    }

    /** Returns the {@link Response#values}. */
    List<String> serve(Request request) {
        long id = request.id();
        switch (request.action()) {
            case LIST -> list(id);
            case DETAIL -> detail(id);
            case SEARCH -> search(id);
            case CHECKOUT -> checkOut(id);
            case CHANGE_PRICE -> changePrice(id);
            case READ_BUNDLE -> showParts(session.find(Bundle.class, id).parts);
            case FIND_PARTS -> showParts(session.findMultiple(Part.class, partIds(id)));
            case QUERY_PARTS ->
                showParts(session.createSelectionQuery("from Part where bundle.id = :id", Part.class)
                        .setParameter("id", id)
                        .getResultList());
            case INSERT_PARTS -> insertParts(id);
            case FIND_VARIANT -> values.add(stock(session.find(Variant.class, id * VARIANTS)));
            case LOWER_STOCK -> lowerStock(id);
            case INSERT_PURCHASE -> session.persist(new Purchase());
            case UPDATE_BRANDS, UPDATE_VARIANTS ->
                throw new IllegalArgumentException(request + " needs a stateless session");
        }
        return values;
    }

    /** Returns the {@link Response#values}. */
    static List<String> serveStateless(StatelessSession session, Request request) {
        List<String> replaced = new ArrayList<>();
        if (request.action() == Action.UPDATE_BRANDS) {
            for (Brand brand : rowsFrom(session, Brand.class, 0)) {
                brand.name = new StringBuilder(brand.name).reverse().toString();
                session.update(brand);
            }
        } else {
            for (Variant variant : rowsFrom(session, Variant.class, request.id() * VARIANTS)) {
                replaced.add(stock(variant));
                variant.stock--;
                session.update(variant);
            }
        }
        return replaced;
    }

    private static <T> List<T> rowsFrom(StatelessSession session, Class<T> type, long id) {
        List<T> rows = session.createSelectionQuery(
                        "from " + type.getSimpleName() + " where id >= :id order by id", type)
                .setParameter("id", id)
                .setMaxResults(STATELESS_ROWS)
                .getResultList();
        return checked(rows, STATELESS_ROWS);
    }

    private void showMenu() {
        List<Category> categories = session.createSelectionQuery("from Category order by name", Category.class)
                .setCacheable(true)
                .getResultList();
        checked(categories, CATEGORIES).forEach(category -> page.append(category.name));
    }

    private void list(long id) {
        showMenu();
        List<Product> products = session.createSelectionQuery(
                        "from Product p join fetch p.brand where p.category.id = :category order by p.id",
                        Product.class)
                .setParameter("category", id % CATEGORIES)
                .setFirstResult((int) id / CATEGORIES / PAGE_SIZE * PAGE_SIZE)
                .setMaxResults(PAGE_SIZE)
                .setCacheable(true)
                .getResultList();
        checked(products, PAGE_SIZE).forEach(this::show);
    }

    private void detail(long id) {
        showMenu();
        Product product = session.find(Product.class, id);
        show(product);
        page.append(product.description);
        checked(product.variants, VARIANTS).forEach(variant -> values.add(stock(variant)));
        product.reviews.forEach(review -> page.append(review.text));
    }

    private void search(long id) {
        showMenu();
        List<Product> products = session.createSelectionQuery(
                        "from Product p join fetch p.brand where p.name like :text order by p.price", Product.class)
                .setParameter("text", "%model " + id % MODELS + ",%")
                .setMaxResults(PAGE_SIZE)
                .getResultList();
        checked(products, PRODUCTS / MODELS).forEach(this::show);
    }

    private void checkOut(long id) {
        Purchase purchase = new Purchase();
        purchase.customer = session.find(Customer.class, id);
        purchase.price = session.find(Product.class, id).price;
        purchase.variant = lowerStock(id);
        session.persist(purchase);
    }

    private Variant lowerStock(long id) {
        Variant variant = lock(Variant.class, id * VARIANTS);
        values.add(stock(variant));
        variant.stock--;
        return variant;
    }

    private void changePrice(long id) {
        Product product = lock(Product.class, id);
        values.add(price(product));
        product.price++;
    }

    /** Reads from the database, so that a stale cache cannot fail the write. */
    private <T> T lock(Class<T> type, long id) {
        return session.createSelectionQuery("from " + type.getSimpleName() + " where id = :id", type)
                .setParameter("id", id)
                .setLockMode(LockModeType.PESSIMISTIC_WRITE)
                .getSingleResult();
    }

    private void show(Product product) {
        page.append(product.name).append(Objects.requireNonNull(product.brand).name);
        values.add(price(product));
    }

    private static String price(Product product) {
        return "price" + product.id + "=" + product.price;
    }

    private static String stock(Variant variant) {
        return "stock" + variant.id + "=" + variant.stock;
    }

    private void showParts(List<Part> parts) {
        checked(parts, PARTS).forEach(part -> page.append(part.name));
    }

    private void insertParts(long bundle) {
        session.setJdbcBatchSize(PARTS);
        for (long id : partIds(bundle)) {
            Part part = new Part();
            part.id = FIRST_NEW_PART + id;
            session.persist(part);
        }
    }

    private static List<Long> partIds(long bundle) {
        return LongStream.range(bundle * PARTS, (bundle + 1) * PARTS).boxed().toList();
    }

    private static <T> List<T> checked(List<T> rows, int expected) {
        if (rows.size() != expected) {
            throw new IllegalStateException("expected " + expected + " rows, but got " + rows.size());
        }
        return rows;
    }
}
