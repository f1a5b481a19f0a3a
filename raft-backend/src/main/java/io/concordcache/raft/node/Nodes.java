package io.concordcache.raft.node;

import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.management.StoreBean;
import io.concordcache.raft.member.MemberStore;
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
 * The stores that are open in this JVM, one for each URI: opened with the first user of the URI, closed with the last,
 * whichever class loaders they have. Who wants one for himself names an owner. Thread-safe.
 */
public final class Nodes {
    /** From the first open to the end of the close. Guarded by itself; never held while a store starts or closes. */
    private static final Map<Place, Node> NODES = new HashMap<>();

    /** Begins the URI of a resource, which may be another one for each application. */
    private static final String RESOURCE = "concord:classpath:";

    private Nodes() {}

    /** Where users find their store; without an owner it is of all who name the URI. */
    private record Place(URI uri, @Nullable Object owner) {}

    /** A class loader that is not kept in memory by this. */
    private static final class Loader extends WeakReference<ClassLoader> {
        private final int hash;

        Loader(ClassLoader loader) {
            super(loader);
            hash = System.identityHashCode(loader);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            if (this == other) {
                return true;
            }
            ClassLoader own = get();
            return own != null && other instanceof Loader that && that.get() == own;
        }

        @Override
        public int hashCode() {
            return hash;
        }
    }

    /** An owner that stands for all users of a class loader, and does not keep it in memory. */
    public static Object ownerOf(ClassLoader loader) {
        return new Loader(loader);
    }

    /** Whether several in one JVM may have such a store each: it names no cluster, no directory and no port. */
    public static boolean canBeOwn(StoreSettings settings) {
        return settings instanceof MemberSettings member
                && member.cluster() == null
                && member.directory() == null
                && member.listen() == null;
    }

    /** One store and what all its users in this JVM share. */
    public static final class Node implements AutoCloseable {
        private final Place place;
        private final StoreSettings settings;
        private final Map<Class<?>, Object> shared = new ConcurrentHashMap<>();
        private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
        private volatile @Nullable Running running;

        /** Includes those who wait for the start; 0 while the store closes. Guarded by {@link #NODES}. */
        private int users;

        private record Running(CacheStore store, StoreBean.Registration bean) {}

        private Node(Place place, StoreSettings settings) {
            this.place = place;
            this.settings = settings;
        }

        /** Only users of this node wait here: the start may wait for peers that start in this JVM, too. */
        private synchronized void start() {
            if (running != null) {
                return;
            }
            CacheStore store = Detached.call(() -> Nodes.store(settings)); // other users may outlive the first
            try {
                running = new Running(store, StoreBean.register(store));
            } catch (RuntimeException e) {
                store.close();
                throw e;
            }
        }

        /** The store; not to be closed by a user of the node. */
        public CacheStore store() {
            return Objects.requireNonNull(running).store();
        }

        /**
         * The one instance of a type that all users of this node share. It is forgotten with the store, not closed.
         *
         * @param make makes it for the first who asks, while others who ask wait; must not ask this node itself
         */
        public <T> T shared(Class<T> type, Supplier<T> make) {
            return type.cast(shared.computeIfAbsent(type, unknown -> make.get()));
        }

        /**
         * Ends one use, and with the last one the store; blocks while that closes. To be called once for each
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
            }
        }
    }

    /**
     * A store of the caller's own, which nobody else finds here and the caller closes: starts the member, or connects to the
     * servers, and waits until the store serves.
     *
     * @throws StartException if it cannot; the message says why and what to do
     */
    public static CacheStore store(StoreSettings settings) {
        return settings instanceof MemberSettings member
                ? MemberStore.start(member)
                : ClientStore.connect((ClientSettings) settings);
    }

    /**
     * The store of a URI, opened if there is none. Blocks until it serves. A URI that names a resource of the class path may
     * have one store for each settings that are found there.
     *
     * @param uri what users who want to share the store have in common; the settings alone say how to open it
     * @throws StartException if the store cannot be opened, or is open with other settings; the message says what to do
     */
    public static Node open(URI uri, StoreSettings settings) {
        return open(uri, settings, () -> {
            Node first = NODES.get(new Place(uri, null));
            boolean isAnother = uri.toString().startsWith(RESOURCE)
                    && (NODES.containsKey(new Place(uri, settings))
                            || (first != null && !first.settings.equals(settings)));
            return new Place(uri, isAnother ? settings : null);
        });
    }

    /**
     * The store that an owner has for a URI, opened if there is none. Blocks until it serves.
     *
     * @param owner by whose {@code equals} users share it; null for the one of all who name the URI
     * @throws StartException as {@link #open(URI, StoreSettings)}
     */
    public static Node open(URI uri, @Nullable Object owner, StoreSettings settings) {
        return open(uri, settings, () -> new Place(uri, owner));
    }

    private static Node open(URI uri, StoreSettings settings, Supplier<Place> place) {
        Node node = acquire(uri, settings, place);
        try {
            node.start();
            return node;
        } catch (RuntimeException | Error e) {
            node.close();
            throw e;
        }
    }

    /** Counts a user, after the stores of the URI that are closing have released their directories and ports. */
    private static Node acquire(URI uri, StoreSettings settings, Supplier<Place> place) {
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
            var unused = closing.closed.join();
        }
    }

    private static Node addUser(Place place, StoreSettings settings) {
        Node node = NODES.computeIfAbsent(place, free -> new Node(free, settings));
        if (!node.settings.equals(settings)) {
            throw new StartException("the store of " + place.uri()
                    + " is open in this JVM already, with other settings: it has " + node.settings
                    + ", asked for are " + settings + "; use another URI, or the same settings");
        }
        node.users++;
        return node;
    }
}
