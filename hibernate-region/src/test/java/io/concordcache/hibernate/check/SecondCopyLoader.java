package io.concordcache.hibernate.check;

import io.concordcache.hibernate.ConcordRegionFactory;
import java.net.URL;
import java.net.URLClassLoader;

/** Loads this module's main classes again, so that their session factories know as little of the tests' ones as those of another JVM. */
final class SecondCopyLoader extends URLClassLoader {
    static final SecondCopyLoader INSTANCE = new SecondCopyLoader();

    private SecondCopyLoader() {
        super(
                new URL[] {
                    ConcordRegionFactory.class
                            .getProtectionDomain()
                            .getCodeSource()
                            .getLocation()
                },
                SecondCopyLoader.class.getClassLoader());
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        return findLoadedClass(name) == null && findResource(name.replace('.', '/') + ".class") != null
                ? findClass(name)
                : super.loadClass(name, resolve);
    }
}
