package io.concordcache.hibernate;

import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import org.hibernate.bytecode.enhance.spi.DefaultEnhancementContext;
import org.hibernate.bytecode.enhance.spi.Enhancer;
import org.hibernate.bytecode.internal.BytecodeProviderInitiator;

/** Loads a class and its nested classes with bytecode enhancement. */
public final class EnhancingClassLoader extends ClassLoader {
    private final Enhancer enhancer =
            BytecodeProviderInitiator.buildDefaultBytecodeProvider().getEnhancer(new DefaultEnhancementContext());

    private final String prefix;

    public EnhancingClassLoader(Class<?> outer) {
        super(outer.getClassLoader());
        prefix = outer.getName();
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith(prefix) || getResource(fileOf(name)) == null) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> known = findLoadedClass(name);
            return known == null ? enhanced(name) : known;
        }
    }

    private static String fileOf(String name) {
        return name.replace('.', '/') + ".class";
    }

    private Class<?> enhanced(String name) throws ClassNotFoundException {
        try (InputStream in = getResourceAsStream(fileOf(name))) {
            byte[] original = in.readAllBytes();
            byte[] bytes = Objects.requireNonNullElse(enhancer.enhance(name, original), original);
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }
}
