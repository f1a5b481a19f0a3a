package io.concordcache.raft.marshal.key;

import io.concordcache.raft.marshal.inspect.JdkClassAllowList;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.reflect.Modifier;

/** Recognizes the records whose {@code equals} the compiler has generated. They need no probe, which would run their constructor. */
final class RecordEquality {
    private static final ClassValue<Boolean> IS_GENERATED = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            try {
                return Modifier.isFinal(type.getMethod("equals", Object.class).getModifiers()) && hasUsualCode(type);
            } catch (NoSuchMethodException | IOException | RuntimeException | LinkageError e) {
                return false;
            }
        }
    };

    private RecordEquality() {}

    static boolean isGenerated(Class<?> type) {
        return type.isRecord() && !JdkClassAllowList.isJdk(type) && IS_GENERATED.get(type);
    }

    /** The generated method is final, but one in the source may be final too. */
    private static boolean hasUsualCode(Class<?> type) throws IOException {
        try (InputStream in = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
            return in != null
                    && ClassFile.of().parse(in.readAllBytes()).methods().stream()
                            .filter(method -> method.methodName().equalsString("equals"))
                            .flatMap(method -> method.code().stream())
                            .flatMap(code -> code.elementStream())
                            .anyMatch(element -> element instanceof InvokeDynamicInstruction call
                                    && call.name().equalsString("equals"));
        }
    }
}
