package io.concordcache.hibernate;

import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Turns off Hibernate's log, which reports each constraint violation and lock timeout. */
public final class QuietHibernate implements BeforeAllCallback, AfterAllCallback {
    private static final Logger HIBERNATE = Logger.getLogger("org.hibernate");

    private Level level;

    @Override
    public void beforeAll(ExtensionContext context) {
        level = HIBERNATE.getLevel();
        HIBERNATE.setLevel(Level.OFF);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        HIBERNATE.setLevel(level);
    }
}
