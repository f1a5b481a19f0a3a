package io.concordcache.benchmarks.ordinary;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The seeded requests, which are the same for every cache. */
final class Traffic {
    private static final int REQUESTS = 2000;

    private Traffic() {}

    /** Returns requests for uniformly chosen rows, in which each action has exactly its share. */
    static List<Request> mix(int writePercent) {
        int writes = REQUESTS * writePercent / 100;
        List<Action> actions = new ArrayList<>();
        for (Action action : Action.values()) {
            int total = action.isPage() ? REQUESTS - writes : writes;
            actions.addAll(Collections.nCopies(total * action.weight / 20, action));
        }
        Random random = new Random(writePercent);
        Collections.shuffle(actions, random);
        return actions.stream()
                .map(action -> new Request(
                        action,
                        random.nextLong(Shop.CUSTOMERS) + 1,
                        random.nextLong(Shop.PRODUCTS) + 1,
                        random.nextLong(Shop.CATEGORIES) + 1,
                        random.nextInt(10_000)))
                .toList();
    }

    static List<Request> everyPage() {
        return Stream.of(
                        pages(Action.SHOW_CATEGORY, Shop.CATEGORIES),
                        pages(Action.SHOW_PRODUCT, Shop.PRODUCTS),
                        pages(Action.SHOW_CART, Shop.CUSTOMERS),
                        pages(Action.SHOW_ACCOUNT, Shop.CUSTOMERS))
                .flatMap(Function.identity())
                .toList();
    }

    static List<Request> readOnlyPages() {
        return everyPage().stream()
                .filter(page -> page.action() != Action.SHOW_ACCOUNT)
                .toList();
    }

    private static Stream<Request> pages(Action action, int count) {
        return IntStream.rangeClosed(1, count).mapToObj(id -> new Request(action, id, id, id, 0));
    }
}
