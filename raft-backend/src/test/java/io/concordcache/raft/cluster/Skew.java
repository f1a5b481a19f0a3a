package io.concordcache.raft.cluster;

import java.io.IOException;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.ProtectionDomain;
import java.util.Arrays;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.ClassWriter;
import net.bytebuddy.jar.asm.Handle;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;

/**
 * A Java agent that skews the JVM's wall clock. It redirects calls to {@link System#currentTimeMillis} from outside the
 * JDK to {@link #currentTimeMillis}. The monotonic clock is unaffected.
 */
public final class Skew implements ClassFileTransformer {
    private static final String CLOCK = "currentTimeMillis";
    private static final String HERE = Skew.class.getName().replace('.', '/');

    private static volatile long millis;

    private Skew() {}

    public static void premain(String millis, Instrumentation instrumentation) {
        set(Long.parseLong(millis));
        instrumentation.addTransformer(new Skew());
    }

    /** Sets the clock offset in milliseconds, which may be negative. */
    public static void set(long millis) {
        Skew.millis = millis;
    }

    /**
     * Creates the jar that {@code -javaagent:JAR=ARGUMENT} needs for an agent on the class path. This agent's argument
     * is the clock offset in milliseconds.
     */
    public static Path agent(Class<?> of, Path directory) throws IOException {
        return agent(of, directory, new Manifest());
    }

    /** The same for a JVM without the test classes on its class path, such as that of {@code bin/concord}. */
    public static Path standaloneAgent(Class<?> of, Path directory) throws IOException {
        String classPath = Stream.of(of, Skew.class, ClassReader.class)
                .map(type ->
                        type.getProtectionDomain().getCodeSource().getLocation().toString())
                .collect(Collectors.joining(" "));
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.CLASS_PATH, classPath);
        return agent(of, directory, manifest);
    }

    private static Path agent(Class<?> of, Path directory, Manifest manifest) throws IOException {
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(new Attributes.Name("Premain-Class"), of.getName());
        Path jar = directory.resolve(of.getSimpleName() + ".jar");
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
        return jar;
    }

    public static long currentTimeMillis() {
        return System.currentTimeMillis() + millis;
    }

    @Override
    public byte[] transform(
            ClassLoader loader, String name, Class<?> redefined, ProtectionDomain domain, byte[] content) {
        boolean isOfJdk = loader == null || loader == ClassLoader.getPlatformClassLoader();
        if (isOfJdk || HERE.equals(name) || !new String(content, StandardCharsets.ISO_8859_1).contains(CLOCK)) {
            return null;
        }
        ClassReader reader = new ClassReader(content);
        ClassWriter writer = new ClassWriter(reader, 0);
        reader.accept(new Calls(writer), 0);
        return writer.toByteArray();
    }

    private static final class Calls extends ClassVisitor {
        Calls(ClassVisitor next) {
            super(Opcodes.ASM9, next);
        }

        @Override
        public MethodVisitor visitMethod(
                int access, String name, String descriptor, String signature, String[] exceptions) {
            return new MethodVisitor(api, super.visitMethod(access, name, descriptor, signature, exceptions)) {
                @Override
                public void visitMethodInsn(int code, String owner, String called, String types, boolean inInterface) {
                    super.visitMethodInsn(code, owner(owner, called), called, types, inInterface);
                }

                @Override
                public void visitInvokeDynamicInsn(String called, String types, Handle by, Object... arguments) {
                    super.visitInvokeDynamicInsn(
                            called,
                            types,
                            by,
                            Arrays.stream(arguments).map(Calls::argument).toArray());
                }
            };
        }

        private static String owner(String owner, String called) {
            return owner.equals("java/lang/System") && called.equals(CLOCK) ? HERE : owner;
        }

        private static Object argument(Object argument) {
            return argument instanceof Handle of
                    ? new Handle(
                            of.getTag(),
                            owner(of.getOwner(), of.getName()),
                            of.getName(),
                            of.getDesc(),
                            of.isInterface())
                    : argument;
        }
    }
}
