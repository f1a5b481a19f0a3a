package io.concordcache.benchmarks.objects;

import java.io.Serializable;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.core.context.SecurityContextImpl;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetails;

/** Generates the keys and values for one table row. */
@SuppressWarnings({"serial", "ImmutableEnumChecker"
}) // the classes imitate application code; the functions are stateless
enum Shape {
    STRING("`Integer` key, `String` value", i -> i, Shape::text),
    SIMPLE_KEY("Spring's `SimpleKey` of a string and a number", i -> new SimpleKey("eu", 7L + i), Shape::text),
    KEY_CLASS("`Serializable` key of two fields", i -> new OrderId("eu", 7L + i), Shape::text),
    RECORD("order as records, ten lines", i -> i, Shape::orderRecord),
    BEAN("order as beans, ten lines", i -> i, OrderBean::new),
    PAGE("page of 50 DTOs", i -> i, Shape::page),
    MAP("`HashMap` of 20 settings", i -> i, Shape::settings),
    GRAPH("10 posts and 6 tags, many to many", i -> i, Shape::posts),
    SECURITY("Spring Security context", i -> i, Shape::securityContext);

    /** All classes of the values, for Kryo. */
    static final List<Class<?>> CLASSES = List.of(
            Order.class,
            Line.class,
            OrderBean.class,
            LineBean.class,
            Page.class,
            Customer.class,
            Post.class,
            Tag.class,
            ArrayList.class,
            HashMap.class,
            HashSet.class,
            BigDecimal.class,
            LocalDate.class,
            Instant.class,
            List.of().getClass());

    private static final LocalDate DATE = LocalDate.of(2026, 3, 1);
    private static final int LINES = 10;

    final String title;
    final IntFunction<Object> key;
    final IntFunction<Object> value;

    Shape(String title, IntFunction<Object> key, IntFunction<Object> value) {
        this.title = title;
        this.key = key;
        this.value = value;
    }

    /** Returns whether the row measures its value type rather than its key type. */
    boolean isOfValue() {
        return this != SIMPLE_KEY && this != KEY_CLASS;
    }

    private static String text(int i) {
        return ("customer " + i + " ").repeat(8);
    }

    static final class OrderId implements Serializable {
        private final String region;
        private final long number;

        OrderId(String region, long number) {
            this.region = region;
            this.number = number;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof OrderId that && region.equals(that.region) && number == that.number;
        }

        @Override
        public int hashCode() {
            return 31 * region.hashCode() + Long.hashCode(number);
        }
    }

    public record Line(String item, int count, BigDecimal price) implements Serializable {}

    public record Order(long id, LocalDate date, List<Line> lines) implements Serializable {
        public Order {
            lines = List.copyOf(lines);
        }
    }

    private static Order orderRecord(int i) {
        return new Order(
                i,
                DATE,
                IntStream.range(0, LINES)
                        .mapToObj(n -> new Line("article " + (i + n), n + 1, BigDecimal.valueOf(199L + n, 2)))
                        .toList());
    }

    static final class LineBean implements Serializable {
        String item = "";
        int count;
        BigDecimal price = BigDecimal.ZERO;
    }

    static final class OrderBean implements Serializable {
        long id;
        LocalDate date = DATE;
        List<LineBean> lines = List.of();

        OrderBean() {}

        OrderBean(int i) {
            id = i;
            lines = new ArrayList<>();
            for (Line line : orderRecord(i).lines()) {
                LineBean bean = new LineBean();
                bean.item = line.item();
                bean.count = line.count();
                bean.price = line.price();
                lines.add(bean);
            }
        }
    }

    static final class Customer implements Serializable {
        long id;
        String name = "";
        String email = "";
        Instant created = Instant.EPOCH;
        boolean isActive;
    }

    static final class Page implements Serializable {
        List<Customer> content = List.of();
        int number;
        long total;
    }

    private static Page page(int i) {
        Page page = new Page();
        page.content = new ArrayList<>();
        page.number = i;
        page.total = 12_345;
        for (int n = 0; n < 50; n++) {
            Customer customer = new Customer();
            customer.id = 50L * i + n;
            customer.name = "Customer " + customer.id;
            customer.email = "customer" + customer.id + "@example.com";
            customer.created = Instant.ofEpochSecond(1_700_000_000L + customer.id);
            customer.isActive = n % 7 != 0;
            page.content.add(customer);
        }
        return page;
    }

    private static Map<String, Object> settings(int i) {
        Map<String, Object> settings = new HashMap<>();
        for (int n = 0; n < 20; n++) {
            settings.put("setting." + n, n % 2 == 0 ? "value " + (i + n) : (Object) (1000 + i + n));
        }
        return settings;
    }

    abstract static class Entity implements Serializable {
        long id;
        String name = "";

        @Override
        @SuppressWarnings("EqualsGetClass") // typical of entities
        public boolean equals(@Nullable Object other) {
            return other != null && other.getClass() == getClass() && id == ((Entity) other).id;
        }

        @Override
        public int hashCode() {
            return Long.hashCode(id);
        }
    }

    static final class Post extends Entity {
        Set<Tag> tags = new HashSet<>();
    }

    static final class Tag extends Entity {
        List<Post> posts = new ArrayList<>();
    }

    private static Post posts(int i) {
        List<Tag> tags =
                IntStream.range(0, 6).mapToObj(n -> named(new Tag(), n)).toList();
        for (int n = 0; n < 10; n++) {
            Post post = named(new Post(), 10 * i + n);
            for (int each = n; each < n + 3; each++) {
                Tag tag = tags.get(each % tags.size());
                post.tags.add(tag);
                tag.posts.add(post);
            }
        }
        return tags.get(0).posts.get(0);
    }

    private static <T extends Entity> T named(T entity, int id) {
        entity.id = id;
        entity.name = "title number " + id;
        return entity;
    }

    private static Object securityContext(int i) {
        UserDetails user = User.withUsername("user" + i)
                .password("")
                .roles("USER", "BUYER", "EDITOR")
                .build();
        return new SecurityContextImpl(
                UsernamePasswordAuthenticationToken.authenticated(user, null, user.getAuthorities()));
    }
}
