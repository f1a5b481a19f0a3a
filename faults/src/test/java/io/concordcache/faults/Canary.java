package io.concordcache.faults;

import io.concordcache.raft.cluster.Skew;
import java.io.IOException;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.nio.file.Path;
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
import net.bytebuddy.jar.asm.Label;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;

/**
 * A deliberate bug that the checks must detect. An agent removes a safeguard from the product: it stubs out methods
 * (which then return true, 0, null or {@code Long.MAX_VALUE}), removes single calls, field writes and comparisons, makes
 * a method ignore I/O errors, or advances a cursor.
 */
public enum Canary {
    NONE(Map.of(), CanaryScenario.noFault(ReadLeaseOption.SHORT)),
    /** Linearizable reads are served from the replica even without a lease. */
    PLAIN_READS(
            Map.of(
                    "io/concordcache/raft/lease/ReadLeases",
                    List.of("mayRead", "mayReadAll", "isSettled", "areSettled")),
            CanaryScenario.memberFault(Fault.Kind.CUT_FOLLOWER, ReadLeaseOption.SHORT)),
    /** Retried requests are applied twice. */
    NO_DEDUP(
            Map.of("io/concordcache/raft/core/Session", List.of("recall")),
            CanaryScenario.clientFault(Fault.Kind.CUT_IN, ReadLeaseOption.OFF)),
    /** Changes do not invalidate clients' near-cache entries. */
    SKIP_INVALIDATION(
            Map.of("io/concordcache/raft/near/BoundedStalenessCache", List.of("changed")),
            CanaryScenario.noFault(ReadLeaseOption.LONG)),
    /** A client serves linearizable reads from invalidated near-cache entries. */
    IGNORED_DROPS(
            Map.of("io/concordcache/raft/near/LeasedNearCache", List.of("drop")),
            CanaryScenario.noFault(ReadLeaseOption.LONG)),
    /** A client resumes a lapsed lease without the invalidations that it has missed. */
    UNCHECKED_RESUME(
            Map.of("io/concordcache/raft/near/LeasedNearCache", List.of("applyMissed")),
            CanaryScenario.lostLease(CanaryScenario.Cluster.MEMBER_AND_CLIENT, Fault.Kind.IDLE_CLIENT)),
    /** A client serves the entries of an earlier lease without revalidating them. */
    NO_REVALIDATION(
            Map.of("io/concordcache/raft/near/LeasedNearCache$CacheView", List.of("get/==")),
            CanaryScenario.lostLease(CanaryScenario.Cluster.THREE_MEMBERS_AND_CLIENT, Fault.Kind.SWITCH_SERVER)),
    /** A member acknowledges a log entry before its clients have invalidated the affected keys. */
    EARLY_CONFIRM(
            Map.of("io/concordcache/raft/lease/SubLeases", List.of("confirmed")),
            CanaryScenario.clientFault(Fault.Kind.CUT_CLIENT, ReadLeaseOption.LONG)),
    /** A write is acknowledged before all lease holders have it: the leader skips its loop over them. */
    NO_LEASE_WAIT(
            Map.of("io/concordcache/raft/lease/LeaseHolders", List.of("lowest/hasNext")),
            CanaryScenario.memberFault(Fault.Kind.CUT_FOLLOWER, ReadLeaseOption.LONG)),
    /** A follower acknowledges entries whose write has failed. */
    EARLY_ANSWER(
            Map.of("io/concordcache/raft/ratis/log/LogFile", List.of("append/IOException")),
            CanaryScenario.memberFault(Fault.Kind.AWAY_AND_DISK, ReadLeaseOption.OFF)),
    /** A lease holder keeps serving its old state after it has acknowledged newer writes. */
    APPEND_UNDER_LEASE(
            Map.of("io/concordcache/raft/lease/ReadLeases", List.of("appending")),
            CanaryScenario.memberFault(Fault.Kind.DELAY, ReadLeaseOption.LONG)),
    /** A shard accepts writes to slots whose entries are being copied to another shard. */
    IGNORED_FREEZE(
            Map.of("io/concordcache/raft/core/shard/Partition", List.of("acceptsWrite/isFrozenAt")),
            CanaryScenario.slotMove()),
    /** A restarted shard serves reads before the other shards have confirmed its slots. */
    UNCONFIRMED_SHARD(
            Map.of(
                    "io/concordcache/raft/member/read/ReadConsistency",
                    List.of("isSuspended/mayBeRolledBack", "isSuspended/isSuspended")),
            new RollbackTrial()),
    /** A client's listener resumes one log entry late. The member accepts that even at the end of its log. */
    LATE_RESUME(
            Map.of(
                    "io/concordcache/raft/client/ChangeFeed",
                    List.of("open/cursor+1"),
                    "io/concordcache/raft/member/history/ChangeHistory",
                    List.of("isInLog")),
            new LateResumeTrial()),
    /** The store accepts a load although its key was written after the load began. {@link StaleLoadsIT} exposes it. */
    UNGUARDED_LOADS(Map.of("io/concordcache/raft/core/WriteHistory", List.of("isUnwrittenSince")), null),
    /** A transaction neither locks nor removes its keys before it commits. {@code TransactionsIT} exposes it. */
    NO_SOFT_LOCKS(Map.of("io/concordcache/jcache/operation/CacheUpdate", List.of("removeKey")), null);

    private final Map<String, List<String>> guards;
    private final CanaryTrial scenario;

    Canary(Map<String, List<String>> guards, CanaryTrial scenario) {
        this.guards = guards;
        this.scenario = scenario;
    }

    /**
     * Returns the methods to stub out, by class. {@code METHOD/NAME} removes only the calls to the method NAME, or
     * the writes to the field NAME, within METHOD. A removed call of a boolean method yields false.
     * {@code METHOD/IOException} makes a void method return instead of throwing that exception. {@code METHOD/==} makes
     * all objects that the method compares identical. {@code METHOD/NAME+1} adds one log entry to the cursor that the method
     * reads from the field NAME.
     */
    Map<String, List<String>> guards() {
        return guards;
    }

    /** Returns the scenario that exposes this bug. */
    CanaryTrial scenario() {
        if (scenario == null) {
            throw new IllegalArgumentException("the canary " + ReportText.lower(this) + " runs with: tests/run canary");
        }
        return scenario;
    }

    static List<Canary> all() {
        return Arrays.stream(values())
                .filter(each -> each != NONE && each.scenario != null)
                .toList();
    }

    static Canary parse(String text) {
        return Arrays.stream(values())
                .filter(each -> ReportText.lower(each).equals(text))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown canary " + text + "; expected one of "
                        + all().stream().map(ReportText::lower).collect(Collectors.joining(", "))));
    }

    /** Returns the JVM option that applies this canary to a process with the tests' class path. The agent's jar goes into the directory. */
    public String agentOption(Path directory) throws IOException {
        return "-javaagent:" + Skew.agent(Agent.class, directory) + "=" + name();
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

    /** Removes single calls, field writes, comparisons or I/O errors from a method. */
    private static final class InstructionRemover extends MethodVisitor {
        private final String method;
        private final List<String> guards;
        private final Set<String> seen;
        private final Label start = new Label();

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
        public void visitCode() {
            super.visitCode();
            visitLabel(start);
        }

        @Override
        public void visitMaxs(int stack, int locals) {
            if (isLeftOut("IOException")) {
                String exception = "java/io/IOException";
                Label handler = new Label();
                visitTryCatchBlock(start, handler, handler, exception);
                visitLabel(handler);
                visitFrame(Opcodes.F_FULL, 0, new Object[0], 1, new Object[] {exception});
                visitInsn(Opcodes.RETURN);
            }
            super.visitMaxs(stack, locals);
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
        public void visitJumpInsn(int opcode, Label target) {
            if ((opcode == Opcodes.IF_ACMPEQ || opcode == Opcodes.IF_ACMPNE) && isLeftOut("==")) {
                visitInsn(Opcodes.POP);
                visitInsn(Opcodes.DUP);
            }
            super.visitJumpInsn(opcode, target);
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String type) {
            if (opcode != Opcodes.PUTFIELD || !isLeftOut(name)) {
                super.visitFieldInsn(opcode, owner, name, type);
                if (opcode == Opcodes.GETFIELD && isLeftOut(name + "+1")) {
                    String trial = Type.getInternalName(LateResumeTrial.class);
                    super.visitMethodInsn(Opcodes.INVOKESTATIC, trial, "skipEntry", "(" + type + ")" + type, false);
                }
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
            case Type.INT -> method.visitInsn(Opcodes.ICONST_0);
            case Type.LONG -> method.visitLdcInsn(Long.MAX_VALUE);
            default -> method.visitInsn(Opcodes.ACONST_NULL);
        }
        method.visitInsn(type.getOpcode(Opcodes.IRETURN));
        method.visitMaxs(0, 0);
        method.visitEnd();
    }
}
