package io.concordcache.examples.sessions;

import java.util.concurrent.ConcurrentHashMap;
import org.springframework.session.MapSessionRepository;
import org.springframework.session.Session;
import org.springframework.session.SessionRepository;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Times this instance's session repository, with Spring Session's {@code MapSessionRepository} as the baseline. */
@RestController
class Measure {
    static final int SAVES = 20_000;
    private static final int READS = 100_000;

    private final SessionRepository<?> repository;

    Measure(SessionRepository<?> repository) {
        this.repository = repository;
    }

    @GetMapping("/measure")
    String measure(@RequestParam(name = "saves", defaultValue = "" + SAVES) int saves) {
        MapSessionRepository map = new MapSessionRepository(new ConcurrentHashMap<>());
        return String.join(
                "\n",
                reads(map).line("read a session: in a map, for one instance"),
                reads(repository).line("read a session: Concord"),
                saves(repository, saves).line("save a changed session: Concord, three instances"));
    }

    private static <S extends Session> S saved(SessionRepository<S> repository) {
        S session = repository.createSession();
        session.setAttribute("user", "ann");
        session.setAttribute("cart", "tea, coffee");
        repository.save(session);
        return session;
    }

    private static <S extends Session> Timings reads(SessionRepository<S> repository) {
        String id = saved(repository).getId();
        Timings reads = Timings.of(READS, i -> {
            S found = repository.findById(id);
            if (found == null || !"ann".equals(found.<Object>getAttribute("user"))) {
                throw new IllegalStateException("the session is lost");
            }
        });
        repository.deleteById(id);
        return reads;
    }

    private static <S extends Session> Timings saves(SessionRepository<S> repository, int count) {
        S session = saved(repository);
        Timings saves = Timings.of(count, i -> {
            session.setAttribute("cart", "tea, coffee, " + i);
            repository.save(session);
        });
        repository.deleteById(session.getId());
        return saves;
    }
}
