package io.concordcache.benchmarks.helpdesk;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.ToIntFunction;

/** Generates requests. Readers and writers choose their rows by the same Zipf distribution. Immutable. */
public final class Traffic {
    private final List<Action> pages = new ArrayList<>();
    private final List<Action> writes = new ArrayList<>();
    private final Zipf customers;
    private final Zipf orders;
    private final Zipf projects;
    private final Zipf tickets;
    private final Zipf agents;

    Traffic(InitialData data, ToIntFunction<Action> weight) {
        for (Action action : Action.values()) {
            (action.isPage() ? pages : writes).addAll(Collections.nCopies(weight.applyAsInt(action), action));
        }
        customers = new Zipf(data.customers());
        orders = new Zipf(data.orders());
        projects = new Zipf(data.projects());
        tickets = new Zipf(data.tickets());
        agents = new Zipf(data.agents());
    }

    /** Returns a request of the mix. */
    public Request next(int writePercent, Random random) {
        List<Action> actions = random.nextInt(100) < writePercent ? writes : pages;
        return next(actions.get(random.nextInt(actions.size())), random);
    }

    public Request next(Action action, Random random) {
        return new Request(
                action,
                customers.next(random),
                orders.next(random),
                projects.next(random),
                tickets.next(random),
                agents.next(random),
                random.nextInt(1_000_000_000));
    }
}
