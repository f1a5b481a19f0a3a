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
 * A deliberate bug that the checks must detect. An agent removes a safeguard from the product: it stubs out methods
 * (which then return true, null or {@code Long.MAX_VALUE}), or removes single calls and field writes.
 */
public enum Canary {
    NONE(Map.of(), List.of()),
    /** Linearizable reads are served from the replica even without a lease. */
    PLAIN_READS(
            Map.of(
                    "io/concordcache/raft/lease/ReadLeases",
                    List.of("mayRead", "mayReadAll", "isSettled", "areSettled")),
            List.of(Fault.Kind.CUT_FOLLOWER, Fault.Kind.CUT_IN, Fault.Kind.STOP_FOLLOWER, Fault.Kind.CUT_LEADER)),
    /** Retried requests are applied twice. */
    NO_DEDUP(
            Map.of("io/concordcache/raft/core/Session", List.of("recall")),
            List.of(
                    Fault.Kind.STOP_LEADER,
                    Fault.Kind.CUT_OUT,
                    Fault.Kind.CUT_LEADER,
                    Fault.Kind.LOSS,
                    Fault.Kind.KILL_LEADER)),
    /** Changes do not invalidate clients' near-cache entries. */
    SKIP_INVALIDATION(
            Map.of("io/concordcache/raft/near/BoundedStalenessCache", List.of("changed")),
            List.of(Fault.Kind.CUT_CLIENT, Fault.Kind.TRANSFER)),
    /** A client serves linearizable reads from invalidated near-cache entries. */
    IGNORED_DROPS(
            Map.of("io/concordcache/raft/lease/LeasedNearCache", List.of("drop")),
            List.of(Fault.Kind.CUT_CLIENT, Fault.Kind.TRANSFER)),
    /** A member acknowledges a log entry before its clients have invalidated the affected keys. */
    EARLY_CONFIRM(
            Map.of("io/concordcache/raft/lease/SubLeases", List.of("confirmed")),
            List.of(Fault.Kind.CUT_CLIENT, Fault.Kind.TRANSFER)),
    /** A write is acknowledged before all lease holders have it. */
    NO_LEASE_WAIT(
            Map.of("io/concordcache/raft/ratis/replication/FollowerTracker", List.of("matching")),
            List.of(Fault.Kind.CUT_FOLLOWER, Fault.Kind.CUT_IN, Fault.Kind.STOP_FOLLOWER, Fault.Kind.SLOW)),
    /** A follower acknowledges entries whose write is pending or has failed. */
    EARLY_ANSWER(
            Map.of(
                    "io/concordcache/raft/ratis/transport/FollowerAckGuard",
                    List.of("append/settled"),
                    "io/concordcache/raft/ratis/transport/FollowerAckGuard$RatisServer",
                    List.of("hasWritten")),
            List.of(Fault.Kind.AWAY_AND_DISK, Fault.Kind.AWAY_AND_STALL)),
    /** A member keeps serving lease reads from its old state while it installs a snapshot. */
    LOAD_UNDER_LEASE(
            Map.of("io/concordcache/raft/ratis/statemachine/RatisStateMachine", List.of("pause/revoke")),
            List.of(Fault.Kind.SNAPSHOT_UNDER_LEASE),
            ReadLeaseOption.LONG),
    /** A shard accepts writes to slots whose entries are being copied to another shard. */
    IGNORED_FREEZE(
            Map.of("io/concordcache/raft/core/Partition", List.of("acceptsWrite/isFrozenAt")),
            List.of(Fault.Kind.STOP_COORDINATOR, Fault.Kind.CUT_SHARD));

    private final Map<String, List<String>> guards;
    private final List<Fault.Kind> faults;
    private final ReadLeaseOption lease;

    Canary(Map<String, List<String>> guards, List<Fault.Kind> faults) {
        this(guards, faults, ReadLeaseOption.SHORT);
    }

    Canary(Map<String, List<String>> guards, List<Fault.Kind> faults, ReadLeaseOption lease) {
        this.guards = guards;
        this.faults = faults;
        this.lease = lease;
    }

    /**
     * Returns the methods to stub out, by class. {@code METHOD/NAME} removes only the calls to the method NAME, or
     * the writes to the field NAME, within METHOD. A removed call of a boolean method yields false.
     */
    Map<String, List<String>> guards() {
        return guards;
    }

    /** Returns the faults that expose this bug. */
    List<Fault.Kind> faults() {
        return faults;
    }

    /** Returns the default read lease for this canary. */
    ReadLeaseOption lease() {
        return lease;
    }

    static Canary parse(String text) {
        return Arrays.stream(values())
                .filter(each -> ReportText.lower(each).equals(text))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown canary " + text + "; expected one of "
                        + Arrays.stream(values()).map(ReportText::lower).collect(Collectors.joining(", "))));
    }

    /** The Java agent that removes the safeguards. */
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

    /** Returns the class file with these safeguards removed. */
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
                                    return new InstructionRemover(method, name, guards, seen);
                                }
                                seen.add(name);
                                returnAtOnce(method, Type.getReturnType(types));
                                return null;
                            }
                        },
                        0);
        if (seen.size() < guards.size()) {
            throw new IllegalStateException("expected guards " + guards + ", but found only " + seen);
        }
        return writer.toByteArray();
    }

    /** Removes single calls and field writes from a method. */
    private static final class InstructionRemover extends MethodVisitor {
        private final String method;
        private final List<String> guards;
        private final Set<String> seen;

        InstructionRemover(MethodVisitor to, String method, List<String> guards, Set<String> seen) {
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
            int result = Type.getReturnType(types).getSort();
            if ((result != Type.VOID && result != Type.BOOLEAN) || !isLeftOut(name)) {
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
            if (result == Type.BOOLEAN) {
                visitInsn(Opcodes.ICONST_0);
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
