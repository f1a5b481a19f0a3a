package io.concordcache.hibernate.compat.connection;

import io.concordcache.hibernate.compat.reflect.Members;
import java.io.IOException;
import java.io.InputStream;
import java.io.Serializable;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.Instruction;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.constantpool.InvokeDynamicEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.MethodHandleEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.LabelTarget;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.LookupSwitchInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.lang.classfile.instruction.SwitchCase;
import java.lang.classfile.instruction.TableSwitchInstruction;
import java.lang.invoke.MethodHandleInfo;
import java.lang.invoke.MethodType;
import java.lang.invoke.SerializedLambda;
import java.lang.reflect.AccessFlag;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.resource.jdbc.spi.StatementInspector;
import org.jspecify.annotations.Nullable;

/** Recognizes by their bytecode the statement inspectors that can return only their argument or null, as those that count or log do. */
public final class PassiveInspectors {
    private static final String DESCRIPTOR = "(Ljava/lang/String;)Ljava/lang/String;";

    /** By the inspector's class, and the class of its first captured value, which may be the receiver of a method reference. */
    private static final ClassValue<Map<Class<?>, Boolean>> ANSWERS = new ClassValue<>() {
        @Override
        protected Map<Class<?>, Boolean> computeValue(Class<?> type) {
            return Collections.synchronizedMap(new WeakHashMap<>());
        }
    };

    /** The method that a lambda calls, with the kind of its {@link MethodHandleInfo}. */
    private record Call(int kind, String owner, String name, String descriptor) {}

    private PassiveInspectors() {}

    /**
     * Returns false if in doubt. Reads class files at the first call for each class.
     *
     * @param inspector a {@link StatementInspector} or a {@link UnaryOperator}
     */
    public static boolean includes(Object inspector) {
        Class<?> type = inspector.getClass();
        Object captured = type.isHidden()
                ? Members.fields(type)
                        .findFirst()
                        .filter(Field::trySetAccessible)
                        .map(field -> Members.get(field, inspector))
                        .orElse(inspector)
                : inspector;
        return ANSWERS.get(type).computeIfAbsent(captured.getClass(), receiver -> analyze(inspector, receiver));
    }

    private static boolean analyze(Object inspector, Class<?> receiver) {
        Class<?> type = inspector.getClass();
        try {
            if (!type.isHidden()) {
                return isPassive(find(type, inspector instanceof StatementInspector ? "inspect" : "apply", DESCRIPTOR));
            }
            List<Call> calls = inspector instanceof Serializable ? List.of(callOf(inspector)) : possibleCallsOf(type);
            for (Call call : calls) {
                if (!isPassive(targetOf(call, type.getClassLoader(), receiver))) {
                    return false;
                }
            }
            return !calls.isEmpty();
        } catch (ReflectiveOperationException | IOException | RuntimeException | LinkageError _) {
            return false;
        }
    }

    private static boolean isPassive(@Nullable MethodModel method) {
        return method != null
                && method.code()
                        .filter(code -> returnsOnly(lastParameterOf(method), code))
                        .isPresent();
    }

    /** A lambda has no class file, but its serial form names the method that it calls. */
    private static Call callOf(Object lambda) throws ReflectiveOperationException {
        Method replacement = lambda.getClass().getDeclaredMethod("writeReplace");
        replacement.setAccessible(true);
        SerializedLambda form = (SerializedLambda) replacement.invoke(lambda);
        return new Call(
                form.getImplMethodKind(), form.getImplClass(), form.getImplMethodName(), form.getImplMethodSignature());
    }

    /** Without a serial form, it may be any lambda of the enclosing class that has its interface and captures the same types. */
    private static List<Call> possibleCallsOf(Class<?> lambda) throws ClassNotFoundException, IOException {
        String name = lambda.getName();
        ClassModel enclosing =
                parse(Class.forName(name.substring(0, name.lastIndexOf("$$Lambda")), false, lambda.getClassLoader()));
        if (enclosing == null) {
            return List.of();
        }
        String factory = MethodType.methodType(
                        lambda.getInterfaces()[0],
                        Members.fields(lambda).map(Field::getType).toArray(Class<?>[]::new))
                .descriptorString();
        List<Call> calls = new ArrayList<>();
        for (PoolEntry entry : enclosing.constantPool()) {
            if (entry instanceof InvokeDynamicEntry site && site.type().equalsString(factory)) {
                MethodHandleEntry handle =
                        (MethodHandleEntry) site.bootstrap().arguments().get(1);
                MemberRefEntry method = handle.reference();
                calls.add(new Call(
                        handle.kind(),
                        method.owner().asInternalName(),
                        method.name().stringValue(),
                        method.type().stringValue()));
            }
        }
        return calls;
    }

    private static @Nullable MethodModel targetOf(Call call, @Nullable ClassLoader loader, Class<?> receiver)
            throws ClassNotFoundException, IOException {
        MethodModel named =
                find(Class.forName(call.owner.replace('/', '.'), false, loader), call.name, call.descriptor);
        boolean isVirtual =
                call.kind == MethodHandleInfo.REF_invokeVirtual || call.kind == MethodHandleInfo.REF_invokeInterface;
        return isVirtual && (named == null || !named.flags().has(AccessFlag.PRIVATE))
                ? find(receiver, call.name, call.descriptor)
                : named;
    }

    private static @Nullable ClassModel parse(Class<?> type) throws IOException {
        try (InputStream in = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
            return in == null ? null : ClassFile.of().parse(in.readAllBytes());
        }
    }

    /** Returns null if a class file is missing, because a generated class may override the method. */
    private static @Nullable MethodModel find(Class<?> type, String name, String descriptor) throws IOException {
        for (Class<?> each = type; each != null; each = each.getSuperclass()) {
            ClassModel model = parse(each);
            if (model == null) {
                return null;
            }
            for (MethodModel method : model.methods()) {
                if (method.methodName().equalsString(name)
                        && method.methodType().equalsString(descriptor)) {
                    return method;
                }
            }
        }
        return null;
    }

    /** Returns the slot of the SQL, which follows the values that a lambda has captured. */
    private static int lastParameterOf(MethodModel method) {
        int size = method.methodTypeSymbol().parameterList().stream()
                .mapToInt(type -> TypeKind.from(type).slotSize())
                .sum();
        return method.flags().has(AccessFlag.STATIC) ? size - 1 : size;
    }

    private static boolean returnsOnly(int slot, CodeModel code) {
        Set<Label> joins =
                code.elementStream().flatMap(PassiveInspectors::jumpsOf).collect(Collectors.toSet());
        List<Instruction> sinceJoin = new ArrayList<>();
        for (CodeElement element : code) {
            if (element instanceof LabelTarget target && joins.contains(target.label())) {
                sinceJoin.clear();
            } else if (element instanceof Instruction instruction) {
                if ((instruction instanceof StoreInstruction store && store.slot() == slot)
                        || (instruction.opcode() == Opcode.ARETURN && !pushes(slot, sinceJoin))) {
                    return false;
                }
                sinceJoin.add(instruction);
            }
        }
        return true;
    }

    private static Stream<Label> jumpsOf(CodeElement element) {
        return switch (element) {
            case BranchInstruction branch -> Stream.of(branch.target());
            case TableSwitchInstruction table -> targetsOf(table.cases(), table.defaultTarget());
            case LookupSwitchInstruction lookup -> targetsOf(lookup.cases(), lookup.defaultTarget());
            default -> Stream.empty();
        };
    }

    private static Stream<Label> targetsOf(List<SwitchCase> cases, Label otherwise) {
        return Stream.concat(cases.stream().map(SwitchCase::target), Stream.of(otherwise));
    }

    /** Returns whether instructions leave a slot's value or null on the stack. A return from a synchronized block first releases the monitor. */
    private static boolean pushes(int slot, List<Instruction> instructions) {
        int last = instructions.size() - 1;
        while (last > 0
                && instructions.get(last).opcode() == Opcode.MONITOREXIT
                && instructions.get(last - 1) instanceof LoadInstruction) {
            last -= 2;
        }
        return last >= 0
                && (instructions.get(last).opcode() == Opcode.ACONST_NULL
                        || (instructions.get(last) instanceof LoadInstruction load && load.slot() == slot));
    }
}
