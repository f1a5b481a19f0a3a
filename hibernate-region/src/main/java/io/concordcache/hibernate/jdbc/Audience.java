package io.concordcache.hibernate.jdbc;

import io.concordcache.hibernate.check.DatabaseCheck;
import io.concordcache.hibernate.database.DatabaseName;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** The subscribers of an observer, and the databases that its connections lead to. Thread-safe. */
final class Audience {
    /** An application may have a database for each tenant. */
    private static final int MAX_URLS = 1_000;

    /** The caches that hear the connections of all observers, because no other instance can reach their stores. */
    static final Audience GUESTS = new Audience();

    private final Map<String, DatabaseName> names = new ConcurrentHashMap<>();
    private volatile List<Subscriber> subscribers = List.of();

    private final AtomicInteger subscriptions = new AtomicInteger();

    synchronized Runnable add(Subscriber subscriber) {
        subscribers = Stream.concat(subscribers.stream(), Stream.of(subscriber)).toList();
        subscriptions.incrementAndGet();
        return () -> remove(subscriber);
    }

    private synchronized void remove(Subscriber subscriber) {
        subscribers =
                subscribers.stream().filter(each -> !each.equals(subscriber)).toList();
    }

    List<Subscriber> subscribers() {
        return subscribers;
    }

    /** Returns a number that changes with each new subscriber, and whenever a plan of a subscriber may turn out to be incomplete. */
    long planVersion() {
        long sum = (long) subscriptions.get() << Integer.SIZE;
        List<Subscriber> own = subscribers;
        for (int i = 0; i < own.size(); i++) {
            DatabaseCheck check = own.get(i).check();
            sum += check == null ? 0 : check.catalogVersion();
        }
        return sum;
    }

    /** Returns whether the subscribers invalidate a guest's entries anyway. A second lock would keep a commit from caching its state. */
    boolean covers(Subscriber guest) {
        List<Subscriber> own = subscribers;
        for (int i = 0; i < own.size(); i++) {
            if (own.get(i).scope().equals(guest.scope())) {
                return true;
            }
        }
        return false;
    }

    /** Asks the driver only once for each URL. */
    DatabaseName nameOf(Connection connection) throws SQLException {
        String url = String.valueOf(connection.getMetaData().getURL());
        DatabaseName name = names.get(url);
        if (name == null) {
            name = DatabaseName.of(connection);
            if (names.size() >= MAX_URLS) {
                names.clear();
            }
            names.put(url, name);
        }
        return name;
    }
}
