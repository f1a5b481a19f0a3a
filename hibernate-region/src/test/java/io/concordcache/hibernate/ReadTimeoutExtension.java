package io.concordcache.hibernate;

import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Tracks whether a class or method with {@link WithoutReadTimeout} is running. The tests of a JVM run one at a time. */
final class ReadTimeoutExtension implements BeforeAllCallback, BeforeEachCallback {
    private static final AtomicInteger SCOPES = new AtomicInteger();

    /** Returns the Hibernate settings for the running test. */
    static Map<String, Object> settings() {
        return SCOPES.get() == 0 ? Map.of() : Map.of("hibernate.cache.concord.read-timeout", "off");
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        enter(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        enter(context);
    }

    private void enter(ExtensionContext context) {
        SCOPES.incrementAndGet();
        context.getStore(ExtensionContext.Namespace.GLOBAL).put(this, (AutoCloseable) SCOPES::decrementAndGet);
    }
}
