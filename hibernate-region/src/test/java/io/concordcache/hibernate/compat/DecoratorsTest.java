package io.concordcache.hibernate.compat;

import org.hibernate.engine.jdbc.spi.JdbcServices;
import org.hibernate.sql.exec.spi.JdbcMutationExecutor;
import org.hibernate.sql.exec.spi.JdbcSelectExecutor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("each-version")
class DecoratorsTest extends DecoratorFixture {
    @Test
    void theServicesReplaceOnlyTheExecutors() throws ReflectiveOperationException {
        JdbcServices decorator = DecoratedJdbcServices.of(
                recording(JdbcServices.class),
                (JdbcSelectExecutor) sample(JdbcSelectExecutor.class),
                (JdbcMutationExecutor) sample(JdbcMutationExecutor.class),
                new ProcedureObserver(factory -> null));
        assertForwards(JdbcServices.class, decorator, "getJdbcSelectExecutor", "getJdbcMutationExecutor");
    }
}
