package io.concordcache.hibernate.graph;

import jakarta.persistence.Basic;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Embedded;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.MappedSuperclass;
import jakarta.persistence.NamedAttributeNode;
import jakarta.persistence.NamedEntityGraph;
import jakarta.persistence.NamedSubgraph;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OrderBy;
import jakarta.persistence.PostLoad;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.FetchProfile;
import org.hibernate.annotations.Filter;
import org.hibernate.annotations.FilterDef;

/** Entities with each kind of attribute that an entity graph can name. */
public final class Shop {
    static final Class<?>[] ENTITIES = {Cart.class, Line.class, Product.class, Bundle.class, Maker.class, Clerk.class};

    private Shop() {}

    @MappedSuperclass
    public abstract static class Named {
        @Id
        long id;

        String name;
    }

    @Entity(name = "Cart")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    @NamedEntityGraph(
            name = "page",
            attributeNodes = {@NamedAttributeNode(value = "lines", subgraph = "line"), @NamedAttributeNode("gift")},
            subgraphs = @NamedSubgraph(name = "line", attributeNodes = @NamedAttributeNode("product")))
    @FetchProfile(
            name = "lines",
            fetchOverrides = @FetchProfile.FetchOverride(entity = Cart.class, association = "lines"))
    @FilterDef(name = "even", defaultCondition = "mod(id, 2) = 0")
    public static class Cart extends Named {
        @Basic(fetch = FetchType.LAZY)
        String note;

        @ManyToOne(fetch = FetchType.LAZY)
        Product gift;

        @ManyToOne(fetch = FetchType.LAZY)
        Clerk clerk;

        @Embedded
        Delivery delivery;

        @OneToMany(mappedBy = "cart")
        @OrderBy("id")
        @Filter(name = "even")
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<Line> lines = new ArrayList<>();

        @ElementCollection
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        Map<Product, Integer> ratings = new HashMap<>();

        @ElementCollection
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<Delivery> returns = new ArrayList<>();

        @ElementCollection
        Set<String> uncached = new HashSet<>();
    }

    @Embeddable
    public static class Delivery {
        String street;

        @ManyToOne(fetch = FetchType.LAZY)
        Maker carrier;
    }

    @Entity(name = "Line")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    public static class Line extends Named {
        @ManyToOne
        Cart cart;

        @ManyToOne(fetch = FetchType.LAZY)
        Product product;

        @ManyToOne(fetch = FetchType.LAZY)
        Line successor;

        transient boolean wasCartComplete;

        @PostLoad
        void onLoad() {
            wasCartComplete = Hibernate.isInitialized(cart)
                    && Hibernate.isPropertyInitialized(cart, "lines")
                    && Hibernate.isInitialized(cart.lines);
        }
    }

    @Entity(name = "Product")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    public static class Product extends Named {
        @ManyToOne
        Maker maker;

        @ManyToOne(fetch = FetchType.LAZY)
        Maker importer;

        @ElementCollection(fetch = FetchType.EAGER)
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        Set<String> tags = new HashSet<>();
    }

    @Entity(name = "Bundle")
    public static class Bundle extends Product {
        @ManyToOne(fetch = FetchType.LAZY)
        Maker packer;
    }

    @Entity(name = "Maker")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    public static class Maker extends Named {}

    @Entity(name = "Clerk")
    public static class Clerk extends Named {}

    /** Adds a cart with two lines. The ids of its parts start at 100 times its own. */
    static void addCart(Session session, long id) {
        long first = 100 * id;
        Cart cart = add(session, new Cart(), id);
        cart.note = "note";
        cart.clerk = add(session, new Clerk(), first);
        cart.gift = addProduct(session, first);
        cart.delivery = delivery(session, first + 90);
        cart.returns.add(delivery(session, first + 91));
        cart.ratings.put(addProduct(session, first + 10), 5);
        cart.uncached.add("text");
        for (int i = 0; i < 2; i++) {
            Line line = add(session, new Line(), first + i);
            line.cart = cart;
            line.product = addProduct(session, first + 20 + 5L * i);
        }
    }

    private static Delivery delivery(Session session, long id) {
        Delivery delivery = new Delivery();
        delivery.street = "street";
        delivery.carrier = add(session, new Maker(), id);
        return delivery;
    }

    private static Product addProduct(Session session, long id) {
        Product product = add(session, id % 2 == 0 ? new Bundle() : new Product(), id);
        product.maker = add(session, new Maker(), id);
        product.importer = add(session, new Maker(), id + 1);
        if (product instanceof Bundle bundle) {
            bundle.packer = add(session, new Maker(), id + 2);
            bundle.tags.add("bundle");
        }
        return product;
    }

    static <T extends Named> T add(Session session, T entity, long id) {
        entity.id = id;
        entity.name = "name " + id;
        session.persist(entity);
        return entity;
    }
}
