package io.concordcache.raft.node;

import io.concordcache.raft.management.StoreBean;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.settings.StoreSettings;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.StartException;
import java.lang.ref.WeakReference;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The registry of open stores in this JVM, one per URI. A store opens with the first user of its URI and closes with
 * the last, whatever their class loaders. A user that needs a private store names an owner. Thread-safe.
 */
public final class NodeRegistry {
    /**
     * Holds a node from its first open until it has closed. Guarded by itself; the lock is never held while a store
     * starts or closes.
     */
    private static final Map<StoreKey, Node> NODES = new HashMap<>();

    /** The prefix of a class path URI, which may resolve to a different resource for each application. */
    private static final String RESOURCE = "concord:classpath:";

    static {
        LibraryThreads.startJdkTimer();
    }

    private NodeRegistry() {}

    private static boolean isEmpty() {
        synchronized (NODES) {
            return NODES.isEmpty();
        }
    }

    /** The key of a store; without an owner, all users of the URI share it. */
    private record StoreKey(URI uri, @Nullable Object owner) {}

    /** A weak identity key for a class loader. */
    private static final class ClassLoaderKey extends WeakReference<ClassLoader> {
        private final int hash;

        ClassLoaderKey(ClassLoader loader) {
            super(loader);
            hash = System.identityHashCode(loader);
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // identity is meant
        public boolean equals(@Nullable Object other) {
            if (this == other) {
                return true;
            }
            ClassLoader own = get();
            return own != null && other instanceof ClassLoaderKey that && that.get() == own;
        }

        @Override
        public int hashCode() {
            return hash;
        }
    }

    /** Returns an owner that represents all users of a class loader, without keeping it reachable. */
    public static Object ownerOf(ClassLoader loader) {
        return new ClassLoaderKey(loader);
    }

    /** Returns whether one JVM can run several such stores: the settings name no cluster, directory or port. */
    public static boolean canBePrivate(StoreSettings settings) {
        return settings instanceof MemberSettings member
                && member.cluster() == null
                && member.directory() == null
                && member.listen() == null;
    }

    /** Returns whether a store is open here, and has settings that {@linkplain #canBePrivate keep other processes out}. */
    public static boolean isConfinedToJvm(CacheStore store) {
        return nodeOf(store) instanceof Node node && canBePrivate(node.settings);
    }

    /** Returns whether a store is open here, and has a port although it may be a single node. */
    public static boolean acceptsClients(CacheStore store) {
        return nodeOf(store) instanceof Node node
                && node.settings instanceof MemberSettings member
                && member.listen() != null;
    }

    /** Returns the instance that all users of a store share. A private store has no other users, so it gets a new one. */
    public static DatabaseChanges databaseChanges(CacheStore store) {
        return nodeOf(store) instanceof Node node ? node.databaseChanges : new DatabaseChanges();
    }

    @SuppressWarnings("ReferenceEquality") // one store
    private static @Nullable Node nodeOf(CacheStore store) {
        synchronized (NODES) {
            return NODES.values().stream()
                    .filter(node -> node.running != null && node.store() == store)
                    .findAny()
                    .orElse(null);
        }
    }

    /** A store, and the objects that its users in this JVM share. */
    public static final class Node implements AutoCloseable {
        private final StoreKey place;
        private final StoreSettings settings;
        private final Map<Class<?>, Object> shared = new ConcurrentHashMap<>();
        private final DatabaseChanges databaseChanges = new DatabaseChanges();
        private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
        private volatile @Nullable Running running;

        /** Includes users waiting for the start; 0 while the store closes. Guarded by {@link #NODES}. */
        private int users;

        private record Running(CacheStore store, StoreBean.Registration bean) {}

        private Node(StoreKey place, StoreSettings settings) {
            this.place = place;
            this.settings = settings;
        }

        /** Blocks only users of this node, because the start may wait for peers that also start in this JVM. */
        private synchronized void start() {
            if (running != null) {
                return;
            }
            CacheStore store = DetachedContext.call(
                    () -> NodeRegistry.openPrivateStore(settings)); // other users may outlive the first
            try {
                running = new Running(store, StoreBean.register(store));
            } catch (RuntimeException e) {
                store.close();
                throw e;
            }
        }

        /** Returns the store, which users of the node must not close. */
        public CacheStore store() {
            return Objects.requireNonNull(running).store();
        }

        /**
         * Returns the one instance of a type that all users of this node share. It is discarded with the store, not
         * closed.
         *
         * @param make creates the instance for the first caller while other callers wait; must not call this method
         */
        public <T> T shared(Class<T> type, Supplier<T> make) {
            return type.cast(shared.computeIfAbsent(type, unknown -> make.get()));
        }

        /**
         * Releases one use. The last release closes the store, and blocks until it is closed. Call once for each
         * {@link #open}.
         */
        @Override
        public void close() {
            synchronized (NODES) {
                users--;
                if (users != 0) {
                    return;
                }
            }
            try {
                Running ending = running;
                if (ending != null) {
                    ending.bean().close();
                    ending.store().close();
                }
            } finally {
                synchronized (NODES) {
                    NODES.remove(place);
                }
                closed.complete(true);
                StoreFactories.MEMBERS.releaseThreadLocals();
            }
            if (running != null) {
                LibraryThreads.awaitEnd(NODES, NodeRegistry::isEmpty);
            }
        }
    }

    /**
     * Opens a private store, which is not registered here and which the caller closes. Starts the member or connects to
     * the servers, and waits until the store serves.
     *
     * @throws StartException if the start fails; the message says why and what to do
     */
    public static CacheStore openPrivateStore(StoreSettings settings) {
        return settings instanceof MemberSettings member
                ? StoreFactories.MEMBERS.start(member)
                : StoreFactories.CLIENTS.connect((ClientSettings) settings);
    }

    /**
     * Returns the store of a URI, opening it if necessary. Blocks until it serves. A class path URI may have one store
     * for each distinct set of settings that it resolves to.
     *
     * @param uri identifies the store among the users that share it; only the settings determine how it is opened
     * @throws StartException if the store cannot be opened, or is open with other settings; the message says what to do
     */
    public static Node open(URI uri, StoreSettings settings) {
        return open(uri, settings, () -> {
            Node first = NODES.get(new StoreKey(uri, null));
            boolean isAnother = uri.toString().startsWith(RESOURCE)
                    && (NODES.containsKey(new StoreKey(uri, settings))
                            || (first != null && !first.settings.equals(settings)));
            return new StoreKey(uri, isAnother ? settings : null);
        });
    }

    /**
     * Returns an owner's store for a URI, opening it if necessary. Blocks until it serves.
     *
     * @param owner users with equal owners share the store; null for the store shared by all users of the URI
     * @throws StartException as {@link #open(URI, StoreSettings)}
     */
    public static Node open(URI uri, @Nullable Object owner, StoreSettings settings) {
        return open(uri, settings, () -> new StoreKey(uri, owner));
    }

    private static Node open(URI uri, StoreSettings settings, Supplier<StoreKey> place) {
        Node node = acquire(uri, settings, place);
        try {
            node.start();
            return node;
        } catch (RuntimeException | Error e) {
            node.close();
            throw e;
        } finally {
            StoreFactories.MEMBERS.releaseThreadLocals();
        }
    }

    /** Registers a user, after any closing stores of the URI have released their directories and ports. */
    private static Node acquire(URI uri, StoreSettings settings, Supplier<StoreKey> place) {
        while (true) {
            Node closing;
            synchronized (NODES) {
                closing = NODES.values().stream()
                        .filter(node -> node.users <= 0 && node.place.uri().equals(uri))
                        .findAny()
                        .orElse(null);
                if (closing == null) {
                    return addUser(place.get(), settings);
                }
            }
            var _ = closing.closed.join();
        }
    }

    private static Node addUser(StoreKey place, StoreSettings settings) {
        Node node = NODES.computeIfAbsent(place, free -> new Node(free, settings));
        if (!node.settings.equals(settings)) {
            throw new StartException("the store of " + place.uri()
                    + " is already open in this JVM with other settings: it has " + node.settings
                    + ", but the caller requested " + settings + "; use another URI, or the same settings");
        }
        node.users++;
        return node;
    }
}
