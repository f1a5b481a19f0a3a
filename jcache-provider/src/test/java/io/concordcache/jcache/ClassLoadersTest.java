package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.jcache.apps.Application;
import java.io.File;
import java.lang.management.ManagementFactory;
import java.lang.ref.WeakReference;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Applications in one JVM, each with its own class loader. */
@Timeout(120)
@Tag("slow")
class ClassLoadersTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String SHARED = "concord:local?cluster.name=shared-by-applications";
    private static final String STATISTICS =
            "javax.cache:type=CacheStatistics,CacheManager=concord.local,Cache=products";

    private final MBeanServer beans = ManagementFactory.getPlatformMBeanServer();

    /** Loads the application's classes itself, and the library too unless the server provides it. */
    private static final class Loader extends URLClassLoader {
        private final String own;

        Loader(String own) throws MalformedURLException {
            super(classPath(), ClassLoadersTest.class.getClassLoader());
            this.own = own;
        }

        private static URL[] classPath() throws MalformedURLException {
            List<URL> urls = new ArrayList<>();
            for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
                urls.add(Path.of(entry).toUri().toURL());
            }
            return urls.toArray(new URL[0]);
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            synchronized (getClassLoadingLock(name)) {
                if (!name.startsWith(own)) {
                    return super.loadClass(name, resolve);
                }
                Class<?> known = findLoadedClass(name);
                return known == null ? findClass(name) : known;
            }
        }
    }

    /** A running application, whose class is visible only to its own class loader. */
    private record Running(UnaryOperator<String> application, Loader loader) implements AutoCloseable {
        String store(String name) {
            return application.apply(name);
        }

        @Override
        public void close() throws Exception {
            ((AutoCloseable) application).close();
        }
    }

    /** Starts an application on a server that provides the library. */
    private static Running start(String uri) throws Exception {
        return start(uri, new Loader(Application.class.getPackageName()));
    }

    @SuppressWarnings("unchecked") // the class belongs to another class loader
    private static Running start(String uri, Loader loader) throws Exception {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(loader);
        try {
            Object made = loader.loadClass(Application.class.getName())
                    .getConstructor(String.class)
                    .newInstance(uri);
            return new Running((UnaryOperator<String>) made, loader);
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    @Test
    void applicationsWithTheDefaultUriAreIsolated() throws Exception {
        try (Running first = start("")) {
            assertThat(first.store("tea")).isEqualTo("none");
            try (Running second = start("")) {
                assertThat(second.store("coffee")).isEqualTo("none");
                assertThat(first.store("milk")).isEqualTo("tea");
            }
            assertThat(first.store("water")).isEqualTo("milk");
        }
    }

    @Test
    void applicationsWithTheSameUriShareCaches() throws Exception {
        try (Running first = start(SHARED);
                Running second = start(SHARED)) {
            assertThat(first.store("tea")).isEqualTo("none");
            assertThat(second.store("coffee")).isEqualTo("tea");
            assertThat(first.store("milk")).isEqualTo("coffee");
        }
    }

    @Test
    void theNextDeploymentFindsWhatIsOnDisk(@TempDir Path directory) throws Exception {
        String uri = "concord:local?durability=disk&directory=" + directory.resolve("data");
        try (Running first = start(uri)) {
            assertThat(first.store("tea")).isEqualTo("none");
        }
        try (Running next = start(uri)) {
            assertThat(next.store("coffee")).isEqualTo("tea");
        }
    }

    private Object puts() throws Exception {
        return beans.getAttribute(new ObjectName(STATISTICS), "CachePuts");
    }

    private int shown() throws Exception {
        return beans.queryNames(new ObjectName(STATISTICS + ",*"), null).size();
    }

    private void redeploys(Running old, Running next) throws Exception {
        old.store("a");
        next.store("a");
        next.store("b");
        assertThat(shown()).isEqualTo(2);
        assertThat(puts()).isEqualTo(1L);
        old.close();
        assertThat(shown()).isEqualTo(1);
        assertThat(puts()).isEqualTo(2L);
        next.close();
        assertThat(shown()).isZero();
    }

    @Test
    void newMBeansSurviveUndeployingTheOldVersion() throws Exception {
        redeploys(start(""), start(""));
    }

    @Test
    void newMBeansSurviveWhenEachApplicationBundlesTheLibrary() throws Exception {
        redeploys(start("", new Loader("io.concordcache.")), start("", new Loader("io.concordcache.")));
    }

    private static WeakReference<ClassLoader> startAndForget(String uri) throws Exception {
        Running forgotten = start(uri);
        assertThat(forgotten.store("tea")).isEqualTo("none");
        return new WeakReference<>(forgotten.loader());
    }

    private static void awaitUnloaded(WeakReference<ClassLoader> loader) {
        await().atMost(PATIENCE).until(() -> {
            System.gc();
            return loader.get() == null;
        });
    }

    @Test
    void anApplicationThatClosesNothingCanBeUnloaded() throws Exception {
        awaitUnloaded(startAndForget(""));
        await().atMost(PATIENCE).until(() -> shown() == 0);
    }

    @Test
    void anApplicationWithSharedCachesCanBeUnloaded() throws Exception {
        String uri = "concord:local?cluster.name=forgotten-by-one";
        WeakReference<ClassLoader> forgotten = startAndForget(uri);
        try (Running other = start(uri)) {
            awaitUnloaded(forgotten);
            assertThat(other.store("coffee")).isEqualTo("tea");
        }
    }
}
