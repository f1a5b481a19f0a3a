package io.concordcache.hibernate.differential;

import java.util.function.Function;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.SharedSessionContract;
import org.hibernate.cfg.StateManagementSettings;
import org.hibernate.temporal.spi.ChangesetIdentifierSupplier;

/** Numbers the changesets of one database without a clock, and reads past states. Needs Hibernate 7.4. */
final class History implements ChangesetIdentifierSupplier<Integer> {
    static final String SETTING = StateManagementSettings.CHANGESET_ID_SUPPLIER;

    private int changeset;

    static History of(SessionFactory factory) {
        return (History) factory.getProperties().get(SETTING);
    }

    void beginChangeset() {
        changeset++;
    }

    @Override
    public Integer generateIdentifier(SharedSessionContract session) {
        return changeset;
    }

    /** Reads in a session that sees a completed changeset; the step's value says how old. */
    String read(SessionFactory factory, Step step, Function<Session, Object> reader) {
        try (Session past = factory.withOptions()
                .atChangeset(changeset - 1 - 2 * step.value())
                .openSession()) {
            return Attributes.print(reader.apply(past), 1);
        }
    }
}
