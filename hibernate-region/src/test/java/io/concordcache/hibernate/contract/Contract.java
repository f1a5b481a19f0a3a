package io.concordcache.hibernate.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.WithoutReadTimeout;
import io.concordcache.hibernate.contract.Model.Author;
import io.concordcache.hibernate.contract.Model.Book;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.stat.CacheRegionStatistics;
import org.hibernate.stat.Statistics;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.ArgumentsProvider;
import org.junit.jupiter.params.provider.ArgumentsSource;
import org.junit.jupiter.params.support.ParameterDeclarations;

/**
 * Base class of the tests for what Hibernate's manual and Javadoc promise of a second-level cache. Each test runs
 * against Concord and against Hibernate's own test cache; {@code docs/testing.md} lists the deliberate differences.
 *
 * <p>The tests run with Hibernate 7.4 and 6.6, on a single node and on a member of three. {@code ClientContractTest}
 * runs them on a client.
 */
@ParameterizedClass
@ArgumentsSource(Contract.Providers.class)
@ExtendWith(Contract.Closing.class)
@WithoutReadTimeout
@Tag("each-version")
abstract class Contract {
    /** Supplies the client providers within {@link ClientContractTest}, and the others elsewhere. */
    static final class Providers implements ArgumentsProvider {
        @Override
        public Stream<Arguments> provideArguments(ParameterDeclarations parameters, ExtensionContext context) {
            boolean clients = context.getRequiredTestClass().getEnclosingClass() == ClientContractTest.class;
            return Stream.of(Provider.values())
                    .filter(each -> each.isClient() == clients)
                    .map(Arguments::of);
        }
    }

    /** Closes the session factories at the end of the run, so that all test classes share them. */
    static final class Closing implements BeforeAllCallback {
        @Override
        public void beforeAll(ExtensionContext context) {
            context.getRoot()
                    .getStore(ExtensionContext.Namespace.GLOBAL)
                    .getOrComputeIfAbsent(Closing.class, key -> (AutoCloseable) () -> {
                        for (Provider each : Provider.values()) {
                            each.close();
                        }
                    });
        }
    }

    @Parameter
    Provider provider;

    SessionFactory factory;
    Statistics statistics;

    @BeforeEach
    void empty() {
        factory = provider.factory();
        statistics = factory.getStatistics();
        factory.getSchemaManager().truncateMappedObjects();
        factory.getCache().evictAllRegions();
        statistics.clear();
    }

    final void assumeQueryCache() {
        assumeTrue(provider != Provider.CLIENT_WITHOUT_QUERY_CACHE, "needs the query cache");
    }

    final void write(Consumer<Session> work) {
        factory.inTransaction(work::accept);
    }

    /** Writes test data, then clears the cache and the statistics. */
    final void given(Consumer<Session> work) {
        write(work);
        factory.getCache().evictAllRegions();
        statistics.clear();
    }

    final void read(Consumer<Session> work) {
        factory.inSession(work::accept);
    }

    final void assertHits(Runnable work) {
        assertStatements(0, work);
    }

    final void assertStatements(int count, Runnable work) {
        assertThat(Databases.selects(factory, work)).as("statements").isEqualTo(count);
    }

    final String title(long id) {
        return factory.fromSession(session -> session.find(Book.class, id).title);
    }

    /** Returns the statistics of the entity's region. */
    final CacheRegionStatistics region(Class<?> type) {
        return statistics.getDomainDataRegionStatistics(type.getName());
    }

    static Book book(Session session, long id, Author author, String... tags) {
        Book book = new Book(id, "title " + id);
        book.author = author;
        book.tags.addAll(java.util.List.of(tags));
        session.persist(book);
        return book;
    }
}
