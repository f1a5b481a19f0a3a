package io.concordcache.examples.spring;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheConfig;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.data.domain.Page;
import org.springframework.data.domain.PageImpl;
import org.springframework.data.domain.PageRequest;
import org.springframework.data.domain.Pageable;
import org.springframework.data.domain.Sort;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests Spring's annotations with the manual's settings: cached results are reused, evicted ones are recomputed. */
@Tag("slow")
class CachedMethodsTest {
    private static final Quote CHEAP = new Quote("tea", new BigDecimal("3.10"));
    private static final Quote DEAR = new Quote("tea", new BigDecimal("4.00"));

    /** Returns a configurable result and counts its calls. */
    @CacheConfig(cacheNames = "quotes")
    static class Shop {
        private @Nullable Quote answer;
        private int asked;

        public void answerFromNowOn(@Nullable Quote quote) {
            answer = quote;
        }

        public int asked() {
            return asked;
        }

        private @Nullable Quote compute() {
            asked++;
            return answer;
        }

        @Cacheable
        public @Nullable Quote quote() {
            return compute();
        }

        @Cacheable
        public @Nullable Quote quote(String item) {
            return compute();
        }

        @Cacheable
        public @Nullable Quote quote(String item, int pieces) {
            return compute();
        }

        @Cacheable
        public @Nullable Quote quote(String item, LocalDate from, LocalDate to) {
            return compute();
        }

        @Cacheable
        public @Nullable Quote quote(String item, LocalDate from, LocalDate to, @Nullable String customer) {
            return compute();
        }

        @CachePut
        public @Nullable Quote change() {
            return compute();
        }

        @CachePut
        public @Nullable Quote change(String item) {
            return compute();
        }

        @CachePut
        public @Nullable Quote change(String item, int pieces) {
            return compute();
        }

        @CachePut
        public @Nullable Quote change(String item, LocalDate from, LocalDate to) {
            return compute();
        }

        @CachePut
        public @Nullable Quote change(String item, LocalDate from, LocalDate to, @Nullable String customer) {
            return compute();
        }

        @CacheEvict
        public void forget() {}

        @CacheEvict
        public void forget(String item) {}

        @CacheEvict
        public void forget(String item, int pieces) {}

        @CacheEvict
        public void forget(String item, LocalDate from, LocalDate to) {}

        @CacheEvict
        public void forget(String item, LocalDate from, LocalDate to, @Nullable String customer) {}

        @Cacheable
        public Page<Quote> page(Pageable page) {
            asked++;
            return new PageImpl<>(List.of(CHEAP, DEAR), page, 2);
        }

        @CacheEvict
        public void forget(Pageable page) {}
    }

    /** The example of docs/transactions.md. */
    static class CountryNames {
        private final Countries countries;

        CountryNames(Countries countries) {
            this.countries = countries;
        }

        @Cacheable("names")
        public String name(String code) {
            return countries.findById(code).orElseThrow().name;
        }

        @Transactional
        @CacheEvict(cacheNames = "names", key = "#p0")
        public void rename(String code, String name) {
            countries.findById(code).orElseThrow().name = name;
        }
    }

    private static ConfigurableApplicationContext application;
    private static Shop shop;

    @BeforeAll
    static void start() throws IOException {
        application = ManualApplication.start(Map.of(), Shop.class, CountryNames.class);
        shop = application.getBean(Shop.class);
        // The example itself has cached a quote.
        requireNonNull(application.getBean(CacheManager.class).getCache("quotes"))
                .clear();
    }

    @AfterAll
    static void end() {
        application.close();
    }

    /** Returns an equal but distinct instance on each call. */
    private static LocalDate day() {
        return LocalDate.parse("2026-02-28");
    }

    @Test
    void noParameter() {
        assertCached(shop::quote, shop::change, shop::forget);
    }

    @Test
    void oneParameter() {
        assertCached(() -> shop.quote("tea"), () -> shop.change("tea"), () -> shop.forget("tea"));
    }

    @Test
    void twoParameters() {
        assertCached(() -> shop.quote("tea", 2), () -> shop.change("tea", 2), () -> shop.forget("tea", 2));
    }

    @Test
    void threeParametersOfWhichTwoAreEqual() {
        LocalDate day = day();
        assertCached(
                () -> shop.quote("tea", day, day),
                () -> shop.change("tea", day(), day()),
                () -> shop.forget("tea", day(), day()));
    }

    @Test
    void fourParametersOfWhichOneIsNull() {
        assertCached(
                () -> shop.quote("tea", day(), day(), null),
                () -> shop.change("tea", day(), day(), null),
                () -> shop.forget("tea", day(), day(), null));
    }

    /** Checks both a quote and null, which is cached like any other result. */
    private static void assertCached(
            Supplier<@Nullable Quote> quote, Supplier<@Nullable Quote> change, Runnable forget) {
        for (Quote first : Arrays.asList(CHEAP, null)) {
            Quote second = first == null ? CHEAP : null;
            int asked = shop.asked();
            shop.answerFromNowOn(first);
            assertThat(quote.get()).isEqualTo(first);
            shop.answerFromNowOn(second);
            assertThat(quote.get()).isEqualTo(first);
            assertThat(shop.asked()).isEqualTo(asked + 1);

            assertThat(change.get()).isEqualTo(second);
            shop.answerFromNowOn(DEAR);
            assertThat(quote.get()).isEqualTo(second);
            assertThat(shop.asked()).isEqualTo(asked + 2);

            forget.run();
            assertThat(quote.get()).isEqualTo(DEAR);
            assertThat(shop.asked()).isEqualTo(asked + 3);
            forget.run();
        }
    }

    @Test
    void pages() {
        int asked = shop.asked();
        assertThat(shop.page(PageRequest.of(0, 2, Sort.by("price")))).containsExactly(CHEAP, DEAR);
        assertThat(shop.page(PageRequest.of(0, 2, Sort.by("price")))).containsExactly(CHEAP, DEAR);
        assertThat(shop.asked()).isEqualTo(asked + 1);
        shop.forget(PageRequest.of(0, 2, Sort.by("price")));
        assertThat(shop.page(PageRequest.of(0, 2, Sort.by("price")))).containsExactly(CHEAP, DEAR);
        assertThat(shop.asked()).isEqualTo(asked + 2);
    }

    @Test
    void onlyACommittedRenameIsVisible() {
        application.getBean(Countries.class).save(new Country("nl", "Holland"));
        CountryNames names = application.getBean(CountryNames.class);
        assertThat(names.name("nl")).isEqualTo("Holland");

        application.getBean(TransactionTemplate.class).executeWithoutResult(transaction -> {
            names.rename("nl", "Uncommitted");
            assertThat(names.name("nl")).isEqualTo("Uncommitted");
            transaction.setRollbackOnly();
        });
        assertThat(names.name("nl")).isEqualTo("Holland");

        names.rename("nl", "Netherlands");
        assertThat(names.name("nl")).isEqualTo("Netherlands");
    }
}
