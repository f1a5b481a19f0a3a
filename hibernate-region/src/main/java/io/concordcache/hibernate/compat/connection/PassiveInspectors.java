package io.concordcache.hibernate.compat.connection;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.Instruction;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.LabelTarget;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.LookupSwitchInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.lang.classfile.instruction.SwitchCase;
import java.lang.classfile.instruction.TableSwitchInstruction;
import java.lang.invoke.MethodHandleInfo;
import java.lang.invoke.SerializedLambda;
import java.lang.reflect.AccessFlag;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.resource.jdbc.spi.StatementInspector;
import org.jspecify.annotations.Nullable;

/** Recognizes by their bytecode the statement inspectors that can return only their argument or null, as those that count or log do. */
public final class PassiveInspectors {
    private static final String DESCRIPTOR = "(Ljava/lang/String;)Ljava/lang/String;";

    private PassiveInspectors() {}

    /** Returns false if in doubt. Reads class files. */
    public static boolean includes(StatementInspector inspector) {
        try {
            MethodModel method = inspector.getClass().isHidden()
                    ? targetOf(inspector)
                    : find(inspector.getClass(), "inspect", DESCRIPTOR);
            return method != null
                    && method.code()
                            .filter(code -> returnsOnly(lastParameterOf(method), code))
                            .isPresent();
        } catch (ReflectiveOperationException | IOException | RuntimeException | LinkageError _) {
            return false;
        }
    }

    /** A lambda has no class file, but an inspector is serializable, and its serial form names the method that it calls. */
    private static @Nullable MethodModel targetOf(StatementInspector lambda)
            throws ReflectiveOperationException, IOException {
        Method replacement = lambda.getClass().getDeclaredMethod("writeReplace");
        replacement.setAccessible(true);
        SerializedLambda form = (SerializedLambda) replacement.invoke(lambda);
        Class<?> owner = Class.forName(
                form.getImplClass().replace('/', '.'), false, lambda.getClass().getClassLoader());
        MethodModel named = find(owner, form.getImplMethodName(), form.getImplMethodSignature());
        boolean isVirtual = form.getImplMethodKind() == MethodHandleInfo.REF_invokeVirtual
                || form.getImplMethodKind() == MethodHandleInfo.REF_invokeInterface;
        return isVirtual && (named == null || !named.flags().has(AccessFlag.PRIVATE))
                ? find(form.getCapturedArg(0).getClass(), form.getImplMethodName(), form.getImplMethodSignature())
                : named;
    }

    /** Returns null if a class file is missing, because a generated class may override the method. */
    private static @Nullable MethodModel find(Class<?> type, String name, String descriptor) throws IOException {
        for (Class<?> each = type; each != null; each = each.getSuperclass()) {
            try (InputStream in = each.getResourceAsStream("/" + each.getName().replace('.', '/') + ".class")) {
                if (in == null) {
                    return null;
                }
                for (MethodModel method :
                        ClassFile.of().parse(in.readAllBytes()).methods()) {
                    if (method.methodName().equalsString(name)
                            && method.methodType().equalsString(descriptor)) {
                        return method;
                    }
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
