package io.concordcache.benchmarks.helpdesk;

import io.concordcache.benchmarks.statements.CacheSetup;
import io.concordcache.benchmarks.statements.Deployment;
import io.concordcache.benchmarks.statements.InMemoryDatabase;
import io.concordcache.benchmarks.statements.Model;
import io.concordcache.benchmarks.statements.Run;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.Session;
import org.hibernate.SessionFactory;

/** The helpdesk in its plain form. Another form has the same entities and rows, and overrides how it serves requests. */
public class HelpdeskModel implements Model<Request> {
    private final InitialData data;

    /** Takes the size of every table, relative to the default. */
    public HelpdeskModel(double scale) {
        data = new InitialData(scale);
    }

    @Override
    public final List<Class<?>> entities() {
        return List.of(
                Customer.class,
                Purchase.class,
                Project.class,
                Agent.class,
                AgentProfile.class,
                Ticket.class,
                Remark.class);
    }

    @Override
    public final Map<String, String> regions() {
        return entities().stream().flatMap(Model::roles).collect(Collectors.toMap(role -> role, role -> role));
    }

    @Override
    public final void populate(Session session) {
        session.doWork(data::insert);
    }

    @Override
    public Function<Request, List<String>> start(SessionFactory factory, Caching caching) {
        return request -> factory.fromTransaction(session -> new Helpdesk(session, request, caching).serve());
    }

    /** Returns the frequency of an action among the pages, or among the writes. */
    protected int weight(Action action) {
        return action.weight;
    }

    public final Traffic traffic() {
        return new Traffic(data, this::weight);
    }

    /** Counts the statements of this many requests on H2, after as many for warm-up. The requests are the same for every cache. */
    public final Run run(CacheSetup cache, int writePercent, int requests) {
        Traffic traffic = traffic();
        Random random = new Random(writePercent);
        Supplier<List<Request>> mix = () -> Stream.generate(() -> traffic.next(writePercent, random))
                .limit(requests)
                .toList();
        return Deployment.measure(
                this,
                cache,
                InMemoryDatabase::new,
                helpdesk -> new Run(helpdesk.serve(mix.get()), helpdesk.serve(mix.get()), List.of()));
    }
}
