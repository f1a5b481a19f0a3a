package io.concordcache.hibernate.overhead;

import static io.concordcache.hibernate.overhead.CallCounter.DESERIALIZATION;
import static io.concordcache.hibernate.overhead.CallCounter.KEY;
import static io.concordcache.hibernate.overhead.CallCounter.SERIALIZATION;
import static io.concordcache.hibernate.overhead.CallCounter.WALK;
import static java.util.Map.entry;

import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.instrument.ClassDefinition;
import java.lang.instrument.Instrumentation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.asm.Advice;
import net.bytebuddy.dynamic.ClassFileLocator;
import net.bytebuddy.dynamic.DynamicType;
import net.bytebuddy.matcher.ElementMatchers;

/** Instruments the methods that walk the stack or serialize, so that the product needs no counters for tests. */
public final class CountingAgent {
    private static final String MARSHAL = "io.concordcache.raft.marshal.";
    private static final String CODEC = "io.concordcache.hibernate.codec.";

    /** The methods of each class, with the kind of call that they count as. */
    private static final Map<String, Map<String, Integer>> PROBES = Map.ofEntries(
            entry("java.lang.StackWalker", Map.of("walk", WALK, "forEach", WALK, "getCallerClass", WALK)),
            entry("java.lang.Throwable", Map.of("fillInStackTrace", WALK)),
            entry("java.io.ObjectOutputStream", Map.of("writeObject", SERIALIZATION)),
            entry("java.io.ObjectInputStream", Map.of("readObject", DESERIALIZATION)),
            entry(MARSHAL + "key.KeyMarshaller", Map.of("marshal", KEY, "encodings", KEY)),
            entry(MARSHAL + "InheritedStateWriter", Map.of("encode", SERIALIZATION)),
            entry(MARSHAL + "InheritedStateReader", Map.of("read", DESERIALIZATION)),
            entry(MARSHAL + "StandardMarshaller", Map.of("encode", SERIALIZATION, "decode", DESERIALIZATION)),
            entry(CODEC + "KeyCodec", Map.of("encode", KEY, "ofQuery", KEY)),
            entry(CODEC + "ValueCodec", Map.of("write", SERIALIZATION, "read", DESERIALIZATION)));

    @Retention(RetentionPolicy.RUNTIME)
    @interface Kind {}

    private CountingAgent() {}

    /** Writes the jar for {@code -javaagent}. The agent itself is found on the class path. */
    static Path writeJar(Path directory) throws IOException {
        Path jar = directory.resolve("agent.jar");
        Manifest manifest = new Manifest();
        Map.of(
                        "Manifest-Version",
                        "1.0",
                        "Premain-Class",
                        CountingAgent.class.getName(),
                        "Can-Redefine-Classes",
                        "true",
                        "Boot-Class-Path",
                        jar.getFileName().toString())
                .forEach(manifest.getMainAttributes()::putValue);
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest)) {
            out.putNextEntry(new JarEntry(CallCounter.class.getName().replace('.', '/') + ".class"));
            out.write(ClassFileLocator.ForClassLoader.read(CallCounter.class));
        }
        return jar;
    }

    public static void premain(String options, Instrumentation instrumentation) throws Exception {
        CallCounter.measureCurrentThread();
        instrumentation.redefineModule(
                Object.class.getModule(),
                Set.of(CallCounter.class.getModule()),
                Map.of(),
                Map.of(),
                Set.of(),
                Map.of());
        for (var probe : PROBES.entrySet()) {
            Class<?> type = Class.forName(probe.getKey());
            DynamicType.Builder<?> builder = new ByteBuddy().decorate(type);
            for (var method : probe.getValue().entrySet()) {
                if (Stream.of(type.getDeclaredMethods())
                        .noneMatch(each -> each.getName().equals(method.getKey()))) {
                    throw new NoSuchMethodException(type.getName() + "#" + method.getKey());
                }
                builder = builder.visit(Advice.withCustomMapping()
                        .bind(Kind.class, method.getValue())
                        .to(CountingAgent.class)
                        .on(ElementMatchers.named(method.getKey())));
            }
            instrumentation.redefineClasses(
                    new ClassDefinition(type, builder.make().getBytes()));
        }
    }

    @Advice.OnMethodEnter
    static void enter(@Kind int kind) {
        CallCounter.enter(kind);
    }

    @Advice.OnMethodExit(onThrowable = Throwable.class)
    static void exit() {
        CallCounter.exit();
    }
}
