package io.concordcache.faults;

import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.security.ProtectionDomain;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.ClassWriter;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;

/**
 * A guard that an agent takes out of the product, to see that the checks miss it: methods of it return at once, true, null,
 * the largest number or nothing; or something that they do is left out.
 */
public enum Canary {
    NONE(Map.of(), List.of()),
    /** Linearizable reads are served from the replica, whether there is a lease or not. */
    PLAIN_READS(
            Map.of(
                    "io/concordcache/raft/lease/ReadLeases",
                    List.of("mayRead", "mayReadAll", "isSettled", "areSettled")),
            List.of(Fault.Kind.CUT_FOLLOWER, Fault.Kind.CUT_IN, Fault.Kind.STOP_FOLLOWER, Fault.Kind.CUT_LEADER)),
    /** What was done already is done again when it is sent again. */
    NO_DEDUP(
            Map.of("io/concordcache/raft/core/Session", List.of("recall")),
            List.of(
                    Fault.Kind.STOP_LEADER,
                    Fault.Kind.CUT_OUT,
                    Fault.Kind.CUT_LEADER,
                    Fault.Kind.LOSS,
                    Fault.Kind.KILL_LEADER)),
    /** Changes do not end the copies that clients hold. */
    SKIP_INVALIDATION(
            Map.of("io/concordcache/raft/near/NearCopies", List.of("changed")),
            List.of(Fault.Kind.CUT_CLIENT, Fault.Kind.TRANSFER)),
    /** A client goes on to answer linearizable reads from copies that it was told to drop. */
    IGNORED_DROPS(
            Map.of("io/concordcache/raft/lease/LeasedCopies", List.of("drop")),
            List.of(Fault.Kind.CUT_CLIENT, Fault.Kind.TRANSFER)),
    /** A member says that it has an entry before its clients have dropped what it changes. */
    EARLY_CONFIRM(
            Map.of("io/concordcache/raft/lease/SubLeases", List.of("confirmed")),
            List.of(Fault.Kind.CUT_CLIENT, Fault.Kind.TRANSFER)),
    /** A write is acknowledged before those who hold leases have it. */
    NO_LEASE_WAIT(
            Map.of("io/concordcache/raft/ratis/replication/FollowerTracker", List.of("matching")),
            List.of(Fault.Kind.CUT_FOLLOWER, Fault.Kind.CUT_IN, Fault.Kind.STOP_FOLLOWER, Fault.Kind.SLOW)),
    /** A follower says that it has entries which are not written yet, or could not be. */
    EARLY_ANSWER(
            Map.of(
                    "io/concordcache/raft/ratis/transport/FollowerLog",
                    List.of("append/settled"),
                    "io/concordcache/raft/ratis/transport/FollowerLog$RatisServer",
                    List.of("hasWritten")),
            List.of(Fault.Kind.AWAY_AND_DISK, Fault.Kind.AWAY_AND_STALL)),
    /** A member goes on to read its old state under its lease while it loads a snapshot of the leader. */
    LOAD_UNDER_LEASE(
            Map.of("io/concordcache/raft/ratis/statemachine/RatisStateMachine", List.of("pause/revoke")),
            List.of(Fault.Kind.SNAPSHOT_UNDER_LEASE),
            ReadLease.LONG);

    private final Map<String, List<String>> guards;
    private final List<Fault.Kind> faults;
    private final ReadLease lease;

    Canary(Map<String, List<String>> guards, List<Fault.Kind> faults) {
        this(guards, faults, ReadLease.SHORT);
    }

    Canary(Map<String, List<String>> guards, List<Fault.Kind> faults, ReadLease lease) {
        this.guards = guards;
        this.faults = faults;
        this.lease = lease;
    }

    /**
     * Classes, and which of their methods return at once; of {@code METHOD/NAME} only the calls of a method that returns
     * nothing, or what is put into a field.
     */
    Map<String, List<String>> guards() {
        return guards;
    }

    /** Faults that bring it to light. */
    List<Fault.Kind> faults() {
        return faults;
    }

    /** With which members run, unless another is asked for. */
    ReadLease lease() {
        return lease;
    }

    static Canary parse(String text) {
        return Arrays.stream(values())
                .filter(each -> Text.lower(each).equals(text))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("there is no canary " + text + "; there are "
                        + Arrays.stream(values()).map(Text::lower).collect(Collectors.joining(", "))));
    }

    /** The agent. */
    public static final class Agent implements ClassFileTransformer {
        private final Map<String, List<String>> guards;

        private Agent(Map<String, List<String>> guards) {
            this.guards = guards;
        }

        public static void premain(String canary, Instrumentation instrumentation) {
            instrumentation.addTransformer(new Agent(Canary.valueOf(canary.toUpperCase(Locale.ROOT)).guards));
        }

        @Override
        public byte[] transform(
                ClassLoader loader, String name, Class<?> redefined, ProtectionDomain domain, byte[] content) {
            return guards.containsKey(name) ? without(guards.get(name), content) : null;
        }
    }

    /** The class without these. */
    static byte[] without(List<String> guards, byte[] content) {
        ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
        Set<String> seen = new HashSet<>();
        new ClassReader(content)
                .accept(
                        new ClassVisitor(Opcodes.ASM9, writer) {
                            @Override
                            public MethodVisitor visitMethod(
                                    int access, String name, String types, String signature, String[] exceptions) {
                                MethodVisitor method = super.visitMethod(access, name, types, signature, exceptions);
                                if (!guards.contains(name)) {
                                    return new Parts(method, name, guards, seen);
                                }
                                seen.add(name);
                                returnAtOnce(method, Type.getReturnType(types));
                                return null;
                            }
                        },
                        0);
        if (seen.size() < guards.size()) {
            throw new IllegalStateException("of " + guards + " there are only " + seen);
        }
        return writer.toByteArray();
    }

    /** A method without some of what it does. */
    private static final class Parts extends MethodVisitor {
        private final String method;
        private final List<String> guards;
        private final Set<String> seen;

        Parts(MethodVisitor to, String method, List<String> guards, Set<String> seen) {
            super(Opcodes.ASM9, to);
            this.method = method;
            this.guards = guards;
            this.seen = seen;
        }

        private boolean isLeftOut(String name) {
            String part = method + "/" + name;
            if (guards.contains(part)) {
                seen.add(part);
                return true;
            }
            return false;
        }

        private void drop(Type type) {
            visitInsn(type.getSize() == 2 ? Opcodes.POP2 : Opcodes.POP);
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String types, boolean ofInterface) {
            if (Type.getReturnType(types) != Type.VOID_TYPE || !isLeftOut(name)) {
                super.visitMethodInsn(opcode, owner, name, types, ofInterface);
                return;
            }
            Type[] arguments = Type.getArgumentTypes(types);
            for (int i = arguments.length - 1; i >= 0; i--) {
                drop(arguments[i]);
            }
            if (opcode != Opcodes.INVOKESTATIC) {
                visitInsn(Opcodes.POP);
            }
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String type) {
            if (opcode != Opcodes.PUTFIELD || !isLeftOut(name)) {
                super.visitFieldInsn(opcode, owner, name, type);
                return;
            }
            drop(Type.getType(type));
            visitInsn(Opcodes.POP);
        }
    }

    private static void returnAtOnce(MethodVisitor method, Type type) {
        method.visitCode();
        switch (type.getSort()) {
            case Type.VOID -> {}
            case Type.BOOLEAN -> method.visitInsn(Opcodes.ICONST_1);
            case Type.LONG -> method.visitLdcInsn(Long.MAX_VALUE);
            default -> method.visitInsn(Opcodes.ACONST_NULL);
        }
        method.visitInsn(type.getOpcode(Opcodes.IRETURN));
        method.visitMaxs(0, 0);
        method.visitEnd();
    }
}
