package io.concordcache.hibernate;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.member.LocalCluster;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.hibernate.SessionFactory;
import org.hibernate.boot.registry.BootstrapServiceRegistry;
import org.hibernate.boot.registry.BootstrapServiceRegistryBuilder;
import org.hibernate.boot.registry.StandardServiceRegistryBuilder;
import org.hibernate.boot.registry.classloading.internal.ClassLoaderServiceImpl;
import org.hibernate.engine.spi.SessionFactoryImplementor;

/** Runs the previous release of Concord in this JVM. It shares Hibernate, the entities and the JDBC drivers with the tests. */
public final class PreviousRelease implements AutoCloseable {
    private static final String PACKAGE = "io.concordcache.";

    private final URLClassLoader loader;

    /** @param version if given, selects an older release */
    public PreviousRelease(String... version) throws IOException, InterruptedException {
        List<URL> urls = new ArrayList<>();
        for (Path jar : jars(version)) {
            urls.add(jar.toUri().toURL());
        }
        loader = new ChildFirstLoader(urls.toArray(URL[]::new));
    }

    /** Builds the release if necessary. */
    static List<Path> jars(String... version) throws IOException, InterruptedException {
        Process build = new ProcessBuilder(Stream.concat(Stream.of("../faults/previous"), Stream.of(version))
                        .toList())
                .redirectErrorStream(true)
                .start();
        List<String> output = build.inputReader().lines().toList();
        assertThat(build.waitFor()).as("%s", output).isZero();
        return Stream.of("hibernate-region", "raft-backend", "client", "core", "serialization")
                .map(module -> Path.of(output.get(output.size() - 1), "modules", "concord-" + module + ".jar"))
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
        registry.applySettings(ReadTimeoutExtension.settings());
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

        /** The providers of this release may have other names, and do not implement the previous release's interfaces. */
        @Override
        public Enumeration<URL> getResources(String name) throws IOException {
            return name.startsWith("META-INF/services/" + PACKAGE) ? findResources(name) : super.getResources(name);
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
