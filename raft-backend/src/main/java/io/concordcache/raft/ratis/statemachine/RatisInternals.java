package io.concordcache.raft.ratis.statemachine;

import io.concordcache.raft.ratis.link.RatisVersion;
import io.concordcache.raft.ratis.replication.ElectionTimeout;
import io.concordcache.raft.store.StartException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.MemoizedSupplier;
import org.apache.ratis.util.ResourceSemaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reflective access to the internals of a Ratis 3.3.0 server. */
public final class RatisInternals {
    private static final Logger LOG = LoggerFactory.getLogger(RatisInternals.class);

    private final RaftServer.Division server;
    private final Object state;
    private final MethodHandle submitCommit;
    private final MethodHandle wakeUpdater;
    private final MethodHandle configure;

    /**
     * Resolves the fields and methods of this server.
     *
     * @throws StartException if this is another version of Ratis
     */
    public RatisInternals(RaftServer.Division server) {
        this.server = server;
        try {
            state = get(field(server.getClass(), "state"), server);
            submitCommit = method(server, "submitUpdateCommitEvent");
            wakeUpdater = method(state, "notifyStateMachineUpdater");
            configure = method(state, "setRaftConf", LogEntryProto.class);
        } catch (ReflectiveOperationException | RuntimeException e) {
            throw otherVersion(e);
        }
    }

    /**
     * Marks a learner as caught up. Ratis does so only for voters, so the next joining member would wait a minute for
     * each unreachable learner.
     */
    public static void caughtUp(FollowerInfo replica) {
        try {
            Method catchUp = replica.getClass().getDeclaredMethod("catchUp");
            catchUp.setAccessible(true);
            catchUp.invoke(replica);
        } catch (ReflectiveOperationException | RuntimeException e) {
            throw otherVersion(e);
        }
    }

    private static StartException otherVersion(Throwable cause) {
        return new StartException(RatisVersion.mismatchMessage("a version with other internals"), cause);
    }

    private static Field field(Class<?> type, String name) throws ReflectiveOperationException {
        Field found = type.getDeclaredField(name);
        found.setAccessible(true);
        return found;
    }

    private static Object get(Field field, Object of) throws ReflectiveOperationException {
        Object value = field.get(of);
        if (value == null) {
            throw new NoSuchFieldException(field + " is null");
        }
        return value;
    }

    private static Object getPath(Object root, String... fields) throws ReflectiveOperationException {
        Object value = root;
        for (String name : fields) {
            value = get(field(value.getClass(), name), value);
        }
        return value;
    }

    private static MethodHandle method(Object of, String name, Class<?>... takes) throws ReflectiveOperationException {
        Method found = of.getClass().getDeclaredMethod(name, takes);
        found.setAccessible(true);
        return MethodHandles.lookup().unreflect(found).bindTo(of);
    }

    private static void call(MethodHandle method, Object... arguments) {
        try {
            var _ = method.invokeWithArguments(arguments);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Installs this log in the server, which must not have created its own yet.
     *
     * @throws StartException if this is another version of Ratis
     */
    void use(RaftLog log) {
        try {
            MemoizedSupplier<?> supplier = (MemoizedSupplier<?>) get(field(state.getClass(), "log"), state);
            if (supplier.isInitialized()) {
                throw new IllegalStateException("the server already has a log");
            }
            field(MemoizedSupplier.class.getSuperclass(), "value").set(supplier, log);
        } catch (ReflectiveOperationException | RuntimeException e) {
            throw otherVersion(e);
        }
    }

    /**
     * Makes the server reply to the leader on the receiving thread, by wrapping its executor. If that fails, each reply
     * costs an extra thread handoff.
     */
    void replyInline() {
        try {
            Field executor = field(server.getClass(), "serverExecutor");
            executor.set(server, new InlineExecutor((ExecutorService) get(executor, server)));
        } catch (ReflectiveOperationException | RuntimeException e) {
            LOG.warn("cannot replace Ratis' server executor in this JVM; write latency will be higher", e);
        }
    }

    /**
     * Makes the server take its election timeouts from {@code timeout}; Ratis reads its configuration only once.
     *
     * @throws StartException if this is another version of Ratis
     */
    public void use(ElectionTimeout timeout) {
        try {
            // How long a leader that lost its quorum waits before it stands for election again.
            // The same key sets the JVM pause after which a leader steps down, which has to be longer.
            field(server.getClass(), "leaderStepDownWaitTime")
                    .set(server, server.properties().maxRpcTimeout());
            field(server.getClass(), "divisionProperties").set(server, timeout);
        } catch (ReflectiveOperationException | RuntimeException e) {
            throw otherVersion(e);
        }
    }

    /**
     * Installs a {@link ServerLifeCycle}, which shares its state with the original.
     *
     * @throws StartException if this is another version of Ratis
     */
    void guardClose() {
        try {
            Field lifeCycle = field(server.getClass(), "lifeCycle");
            Field current = field(LifeCycle.class, "current");
            LifeCycle replacement = new ServerLifeCycle(server, this::stopFailedUpdater);
            current.set(replacement, get(current, get(lifeCycle, server)));
            lifeCycle.set(server, replacement);
        } catch (ReflectiveOperationException | RuntimeException e) {
            throw otherVersion(e);
        }
    }

    /** If called by Ratis' updater, which closes its server only after a failure, ends the updater's loop. */
    private void stopFailedUpdater() {
        try {
            MemoizedSupplier<?> updater = (MemoizedSupplier<?>) getPath(state, "stateMachineUpdater");
            if (updater.isInitialized() && Thread.currentThread().equals(getPath(updater.get(), "updater"))) {
                call(method(updater.get(), "stop"));
            }
        } catch (ReflectiveOperationException e) {
            throw otherVersion(e);
        }
    }

    /**
     * Keeps the current leader from withdrawing its request permits when it steps down or stops. A concurrent reply would find a negative
     * count ({@code ResourceSemaphore.assertAvailable}), log an error, and never complete its request. Ratis still refuses later requests,
     * because it checks its role again after it takes a permit. Call before the term's first reply.
     */
    void keepRequestPermits() {
        try {
            Object leader = ((AtomicReference<?>) getPath(server, "role", "leaderState")).get();
            if (leader == null) {
                return;
            }
            Object limits = getPath(leader, "pendingRequests", "pendingRequests", "resource");
            for (Object semaphore : (List<?>) get(field(ResourceSemaphore.Group.class, "resources"), limits)) {
                ((AtomicBoolean) getPath(semaphore, "reducePermits")).set(true); // means "already reduced"
            }
        } catch (ReflectiveOperationException | RuntimeException e) {
            throw otherVersion(e);
        }
    }

    /**
     * Prevents a deadlock when a learner becomes a voter. Ratis waits under the server lock for the learner's election timer to stop
     * ({@code ServerState.updateConfiguration}), and the timer may be waiting for that lock. This method reports the timer as stopped in
     * advance, which is safe because a timer that has been told to stop starts no election. A learner keeps one timer until it is
     * promoted, so call this at any time between the start and the first append. Does nothing on a voter.
     */
    void promoteWithoutAwaitingTimer() {
        if (!server.getInfo().isListener()) {
            return;
        }
        try {
            Object timer = ((AtomicReference<?>) getPath(server, "role", "followerState")).get();
            if (timer != null) {
                ((CompletableFuture<?>) getPath(timer, "stopped")).complete(null);
            }
        } catch (ReflectiveOperationException | RuntimeException e) {
            throw otherVersion(e);
        }
    }

    /** Makes the configuration in this log entry the server's current one. */
    void configured(LogEntryProto entry) {
        call(configure, entry);
    }

    /** On the leader: makes Ratis recompute the commit index, asynchronously. */
    void updateCommitIndex() {
        call(submitCommit);
    }

    /** Wakes Ratis' state machine updater, which otherwise polls every 100 ms. */
    void wakeUpdater() {
        call(wakeUpdater);
    }
}
