package io.concordcache.faults.cdi;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.cluster.Jvm;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.spi.Extension;
import jakarta.inject.Inject;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ServiceLoader;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.jboss.weld.environment.se.Weld;
import org.jboss.weld.environment.se.WeldContainer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A CDI container finds the extensions of the second-level cache even in an application that lacks Hibernate. */
@Tag("slow")
class WithoutHibernateTest {
    @Dependent
    static class Application {
        @Inject
        DataSource source;

        @Produces
        static DataSource pool() {
            JdbcDataSource pool = new JdbcDataSource();
            pool.setURL("jdbc:h2:mem:");
            return pool;
        }

        public static void main(String[] arguments) throws SQLException {
            Weld weld = new Weld().disableDiscovery().addBeanClass(Application.class);
            ServiceLoader.load(Extension.class).stream()
                    .filter(each -> each.type().getName().startsWith("io.concordcache.hibernate."))
                    .forEach(each -> weld.addExtension(each.get()));
            try (WeldContainer container = weld.initialize();
                    Connection connection =
                            container.select(Application.class).get().source.getConnection()) {
                System.out.println("connected to " + connection.getMetaData().getDatabaseProductName());
            }
        }
    }

    @Test
    void theApplicationStartsAndUsesItsDataSource(@TempDir Path directory) throws IOException, InterruptedException {
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> !Path.of(entry).getFileName().toString().startsWith("hibernate-"))
                .collect(Collectors.joining(File.pathSeparator));
        Path output = directory.resolve("output");
        Process process = new ProcessBuilder(Jvm.command("-cp", classPath, Application.class.getName()))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(Duration.ofMinutes(2))).isTrue();
            assertThat(output).content().contains("connected to H2");
        } finally {
            process.destroyForcibly();
        }
    }
}
