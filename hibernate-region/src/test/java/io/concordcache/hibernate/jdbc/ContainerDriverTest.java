package io.concordcache.hibernate.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.WeakReference;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A container loads the driver above the application. */
class ContainerDriverTest {
    /** Loads its own copy of Concord. */
    private static final class Application extends ClassLoader {
        Application() {
            super(ContainerDriverTest.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith("io.concordcache.")) {
                return super.loadClass(name, resolve);
            }
            Class<?> loaded = findLoadedClass(name);
            if (loaded != null) {
                return loaded;
            }
            try (InputStream file = getResourceAsStream(name.replace('.', '/') + ".class")) {
                byte[] code = file.readAllBytes();
                return defineClass(name, code, 0, code.length);
            } catch (IOException e) {
                throw new ClassNotFoundException(name, e);
            }
        }
    }

    private static WeakReference<ClassLoader> deployAndUndeploy() throws Exception {
        ClassLoader application = new Application();
        Class<?> observer = application.loadClass(JdbcObserver.class.getName());
        Method observe = observer.getMethod("observe", Connection.class);
        try (Connection connection = (Connection)
                observe.invoke(observer.getConstructor().newInstance(), DriverManager.getConnection("jdbc:h2:mem:"))) {
            assertThat(connection.getClass().getClassLoader()).isSameAs(application);
        }
        return new WeakReference<>(application);
    }

    @Test
    void theDriversClassesDoNotKeepAnUndeployedApplication() throws Exception {
        WeakReference<ClassLoader> application = deployAndUndeploy();

        await().pollDelay(Duration.ZERO).until(() -> {
            System.gc();
            return application.refersTo(null);
        });
    }
}
