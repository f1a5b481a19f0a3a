package io.concordcache.hibernate;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.member.LocalCluster;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.hibernate.SessionFactory;
import org.hibernate.boot.registry.BootstrapServiceRegistry;
import org.hibernate.boot.registry.BootstrapServiceRegistryBuilder;
import org.hibernate.boot.registry.StandardServiceRegistryBuilder;
import org.hibernate.boot.registry.classloading.internal.ClassLoaderServiceImpl;
import org.hibernate.engine.spi.SessionFactoryImplementor;

/** Runs an earlier release of Concord in this JVM. It shares Hibernate, the entities and the JDBC drivers with the tests. */
public final class PreviousRelease implements AutoCloseable {
    private static final String PACKAGE = "io.concordcache.";

    private final URLClassLoader loader;
    private final String version;

    /** @param version empty for the previous release */
    public PreviousRelease(String version) throws IOException, InterruptedException {
        this.version = version;
        List<URL> urls = new ArrayList<>();
        for (Path jar : jars(version)) {
            urls.add(jar.toUri().toURL());
        }
        loader = new ChildFirstLoader(urls.toArray(URL[]::new));
    }

    /** Builds a release if necessary. The version is empty for the previous one. */
    static List<Path> jars(String version) throws IOException, InterruptedException {
        Process build = new ProcessBuilder("../faults/previous", version)
                .redirectErrorStream(true)
                .start();
        List<String> output = build.inputReader().lines().toList();
        assertThat(build.waitFor()).as("%s", output).isZero();
        return Stream.of("hibernate-region", "raft-backend", "client", "core", "serialization")
                .map(module -> Path.of(output.get(output.size() - 1), "modules", "concord-" + module + ".jar"))
                .filter(Files::exists) // older releases lack some
                .toList();
    }

    /** Opens a session factory that is a client of the cluster. */
    public SessionFactory open(LocalCluster cluster, Map<String, ?> settings, Class<?>... entities) {
        BootstrapServiceRegistry bootstrap = new BootstrapServiceRegistryBuilder()
                .applyClassLoaderService(new OwnServices(loader))
                .build();
        StandardServiceRegistryBuilder registry = new StandardServiceRegistryBuilder(bootstrap)
                .applySetting(
                        "hibernate.cache.concord.uri",
                        "concord://" + cluster.members().get(0).address());
        if (!version.equals("0.4.0")) { // which has no read-timeout
            registry.applySettings(ReadTimeoutExtension.settings());
        }
        SessionFactory factory = new Databases().open(registry, settings, entities);
        Object regions =
                factory.unwrap(SessionFactoryImplementor.class).getCache().getRegionFactory();
        assertThat(regions.getClass().getClassLoader()).isSameAs(loader);
        return factory;
    }

    @Override
    public void close() throws IOException {
        loader.close();
    }

    private static final class ChildFirstLoader extends URLClassLoader {
        ChildFirstLoader(URL[] jars) {
            super(jars, PreviousRelease.class.getClassLoader());
        }

        @Override
        protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (findLoadedClass(name) == null && findResource(name.replace('.', '/') + ".class") != null) {
                return findClass(name);
            }
            return super.loadClass(name, resolve);
        }
    }

    /** Hides the services that only this release has. */
    @SuppressWarnings("serial") // never serialized
    private static final class OwnServices extends ClassLoaderServiceImpl {
        private final ClassLoader loader;

        OwnServices(ClassLoader loader) {
            super(loader);
            this.loader = loader;
        }

        @Override
        public <S> Collection<S> loadJavaServices(Class<S> contract) {
            return super.loadJavaServices(contract).stream()
                    .filter(each -> !each.getClass().getName().startsWith(PACKAGE)
                            || loader.equals(each.getClass().getClassLoader()))
                    .toList();
        }
    }
}
