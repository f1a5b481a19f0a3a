package io.concordcache.raft.ratis.statemachine;

import io.concordcache.raft.log.Log;
import io.concordcache.raft.ratis.link.RatisVersion;
import io.concordcache.raft.ratis.replication.ElectionTimeout;
import io.concordcache.raft.store.StartException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.concurrent.ExecutorService;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.MemoizedSupplier;
import org.slf4j.Logger;

/** What a server of Ratis 3.3.0 has no method for that others may call. */
public final class RatisInternals {
    private static final Logger LOG = Log.of(RatisInternals.class);

    private final RaftServer.Division server;
    private final Object state;
    private final MethodHandle submitCommit;
    private final MethodHandle wakeUpdater;
    private final MethodHandle configure;

    /**
     * Looks into this server.
     *
     * @throws StartException if it is of another version of Ratis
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
     * Tells Ratis that a replica has all that it needs to belong to the group. It only sees that of members that vote, and the next one
     * that comes would wait for each replica that is away, for a minute.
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

    private static MethodHandle method(Object of, String name, Class<?>... takes) throws ReflectiveOperationException {
        Method found = of.getClass().getDeclaredMethod(name, takes);
        found.setAccessible(true);
        return MethodHandles.lookup().unreflect(found).bindTo(of);
    }

    private static void call(MethodHandle method, Object... arguments) {
        try {
            var unused = method.invokeWithArguments(arguments);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Makes this the log of the server, before it has made one.
     *
     * @throws StartException if this is another version of Ratis
     */
    void use(RaftLog log) {
        try {
            MemoizedSupplier<?> supplier = (MemoizedSupplier<?>) get(field(state.getClass(), "log"), state);
            if (supplier.isInitialized()) {
                throw new IllegalStateException("the server has a log already");
            }
            field(MemoizedSupplier.class.getSuperclass(), "value").set(supplier, log);
        } catch (ReflectiveOperationException | RuntimeException e) {
            throw otherVersion(e);
        }
    }

    /**
     * Has the server answer leaders on the thread that took in what they sent. It does so by an executor of its own; where that
     * cannot be replaced each answer wakes a thread more.
     */
    void answerAtOnce() {
        try {
            Field executor = field(server.getClass(), "serverExecutor");
            executor.set(server, new InlineExecutor((ExecutorService) get(executor, server)));
        } catch (ReflectiveOperationException | RuntimeException e) {
            LOG.warn("this JVM lets nobody change how Ratis answers: writes are slower than they could be", e);
        }
    }

    /**
     * Makes the server ask this for its election timeouts; Ratis reads its configuration only once.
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

    /** The newest configuration is in this entry of the log. */
    void configured(LogEntryProto entry) {
        call(configure, entry);
    }

    /** Has the server look, on the leader, whether more is committed; soon, on a thread of its own. */
    void lookForCommits() {
        call(submitCommit);
    }

    /** Has the server follow what is committed now; else it looks ten times a second. */
    void follow() {
        call(wakeUpdater);
    }
}
