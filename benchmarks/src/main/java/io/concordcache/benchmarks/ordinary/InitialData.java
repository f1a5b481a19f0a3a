package io.concordcache.benchmarks.ordinary;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.hibernate.Session;

/** The rows with which every database starts. The ids of each table count from 1. */
final class InitialData {
    private InitialData() {}

    static void insert(Session session) {
        List<Product> products = insertCatalog(session);
        Random random = new Random(0);
        for (int i = 1; i <= Shop.CUSTOMERS; i++) {
            Customer customer = new Customer();
            customer.name = "Customer " + i;
            customer.addAddress(i + " Home Street");
            customer.addAddress(i + " Office Street");
            Collections.shuffle(products, random);
            products.subList(0, 3).forEach(customer.addCart(Cart.CURRENT)::add);
            customer.addCart(Cart.SAVED).add(products.get(3));
            customer.wishes.addAll(products.subList(4, 6));
            session.persist(customer);
        }
    }

    private static List<Product> insertCatalog(Session session) {
        List<Category> categories = new ArrayList<>();
        for (int i = 1; i <= Shop.CATEGORIES; i++) {
            Category category = new Category();
            category.name = "Category " + i;
            session.persist(category);
            categories.add(category);
        }
        List<Product> products = new ArrayList<>();
        for (int i = 1; i <= Shop.PRODUCTS; i++) {
            Product product = new Product();
            product.name = "Product " + i;
            product.price = BigDecimal.valueOf(100L * i + 99, 2);
            product.addTo(categories.get(i % Shop.CATEGORIES));
            product.addTo(categories.get((i + 7) % Shop.CATEGORIES));
            session.persist(product);
            for (int stars = 3; stars <= 5; stars++) {
                session.persist(Review.of(product, stars));
            }
            products.add(product);
        }
        return products;
    }
}
