package io.concordcache.hibernate;

import io.concordcache.hibernate.compat.reflect.HibernateVersion;
import io.concordcache.hibernate.compat.reflect.Members;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import org.hibernate.bytecode.enhance.spi.Enhancer;
import org.hibernate.bytecode.internal.BytecodeProviderInitiator;
import org.hibernate.bytecode.spi.BytecodeProvider;

/** Loads a class and its nested classes with bytecode enhancement. */
public final class EnhancingClassLoader extends ClassLoader {
    private final Enhancer enhancer;
    private final String prefix;

    public EnhancingClassLoader(Class<?> outer) {
        super(outer.getClassLoader());
        prefix = outer.getName();
        try {
            enhancer = newEnhancer(getParent());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Hibernate 8 has replaced the context by a model, an environment and options. All versions get the defaults of 7. */
    private static Enhancer newEnhancer(ClassLoader classes) throws ReflectiveOperationException {
        BytecodeProvider provider = BytecodeProviderInitiator.buildDefaultBytecodeProvider();
        if (!HibernateVersion.isAtLeast(8, 0)) {
            return (Enhancer) call(
                    BytecodeProvider.class,
                    "getEnhancer",
                    provider,
                    spi("DefaultEnhancementContext").getConstructor().newInstance());
        }
        Object session = call(
                BytecodeProvider.class,
                "createEnhancementSession",
                provider,
                spi("DefaultEnhancementModel").getConstructor().newInstance(),
                call(spi("EnhancementEnvironment"), "forClassLoader", null, classes));
        Object options = call(spi("EnhancementOptions"), "of", null, true, true, true);
        return (Enhancer) call(spi("EnhancementSession"), "createEnhancer", session, options);
    }

    private static Class<?> spi(String name) throws ClassNotFoundException {
        return Class.forName(Enhancer.class.getPackageName() + "." + name);
    }

    private static Object call(Class<?> type, String method, Object target, Object... arguments) {
        return Members.get(Members.require(type, method + "/" + arguments.length), target, arguments);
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
