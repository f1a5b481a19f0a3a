package io.concordcache.benchmarks.application;

import io.concordcache.benchmarks.application.shop.Action;
import io.concordcache.benchmarks.application.shop.Request;
import io.concordcache.benchmarks.application.shop.Shop;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** The mix of requests. A seed gives every column the same sequence. */
final class Traffic {
    static final List<Action> READING_PAGES = List.of(Action.LIST, Action.DETAIL, Action.SEARCH);
    static final List<Action> PAGES = List.of(Action.LIST, Action.DETAIL, Action.SEARCH, Action.CHECKOUT);

    private static final int WRITES_PER_PRICE_CHANGE = 50;

    private final Random random;
    private final List<Action> pending = new ArrayList<>();
    private int writes;

    Traffic(long seed) {
        random = new Random(seed);
    }

    /** Staggers the price changes of concurrent users, so that they have their share also in a short run. */
    static Traffic ofUser(int user, int users) {
        Traffic traffic = new Traffic(user);
        traffic.writes = user * WRITES_PER_PRICE_CHANGE / users;
        return traffic;
    }

    /** Every 20 requests have the exact shares, so that short phases are comparable with long ones. */
    Request next() {
        if (pending.isEmpty()) {
            pending.addAll(Collections.nCopies(7, Action.LIST));
            pending.addAll(Collections.nCopies(9, Action.DETAIL));
            pending.addAll(Collections.nCopies(3, Action.SEARCH));
            writes++;
            pending.add(
                    writes % WRITES_PER_PRICE_CHANGE == WRITES_PER_PRICE_CHANGE / 2
                            ? Action.CHANGE_PRICE
                            : Action.CHECKOUT);
            Collections.shuffle(pending, random);
        }
        // Log-uniform, the continuous form of Zipf's law with exponent 1.
        long product = (long) Math.pow(Shop.PRODUCTS + 1, random.nextDouble()) - 1;
        return new Request(pending.remove(0), product);
    }
}
