package io.concordcache.transactions.differential;

import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.transactions.AnnotatedMethods;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** A running instance of the application, in one framework. */
public interface Application extends AutoCloseable {
    /** Starts instances. */
    interface Framework {
        /** The settings are Concord's, as {@code key=value}. */
        Application start(Release release, ClassLoader loader, List<String> settings);
    }

    /** Methods on the cache {@code prices} whose arguments do not reveal the key. It is the component {@code key} of the result. */
    interface ResultKeyMethods {
        Object put(Supplier<Object> body);

        Object evict(Supplier<Object> body);

        Object transactionalPut(Supplier<Object> body);

        Object transactionalEvict(Supplier<Object> body);
    }

    ConcordCacheManager manager();

    AnnotatedMethods methods();

    /** Returns nothing if the framework takes keys only from arguments. */
    Optional<ResultKeyMethods> resultKeyMethods();

    /** Runs the body in a new transaction that no annotation declares. Any exception rolls it back. */
    void inProgrammaticTransaction(Runnable body) throws Exception;

    @Override
    void close();
}
