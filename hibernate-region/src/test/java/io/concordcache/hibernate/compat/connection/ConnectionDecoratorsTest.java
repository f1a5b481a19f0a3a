package io.concordcache.hibernate.compat.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.compat.DecoratorFixture;
import java.util.ArrayList;
import java.util.List;
import org.hibernate.engine.spi.ExceptionConverter;
import org.hibernate.resource.jdbc.spi.LogicalConnectionImplementor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("each-version")
class ConnectionDecoratorsTest extends DecoratorFixture {
    @Test
    void theConnectionReportsOnlyItsUse() throws ReflectiveOperationException {
        List<ConnectionUser> uses = new ArrayList<>();
        ConnectionUserFinder users = new ConnectionUserFinder(null, new ConnectionUserFinder.Environment(null, null));
        assertForwards(
                LogicalConnectionImplementor.class,
                new ObservedConnection(
                        recording(LogicalConnectionImplementor.class), users, (connection, user) -> uses.add(user)));
        assertThat(uses).containsExactly(ConnectionUser.APPLICATION);
    }

    @Test
    void theConverterReportsEachFailure() throws ReflectiveOperationException {
        List<Throwable> failures = new ArrayList<>();
        List<Throwable> ofCommits = new ArrayList<>();
        assertForwards(
                ExceptionConverter.class,
                new FailureObserver(recording(ExceptionConverter.class), failures::add, ofCommits::add));
        assertThat(failures).hasSameSizeAs(ExceptionConverter.class.getMethods());
        assertThat(ofCommits).hasSize(1);
    }
}
