package io.concordcache.hibernate.stress;

import io.concordcache.hibernate.VerifiedHits;
import io.concordcache.hibernate.stress.Observation.Kind;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.SessionFactory;

/** Keeps copying an application's counts of verified hits to its log, so that they survive a crash. */
final class VerificationLog implements Runnable {
    private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final SessionFactory factory;
    private final ObservationLog notes;

    VerificationLog(SessionFactory factory, ObservationLog notes) {
        this.factory = factory;
        this.notes = notes;
    }

    static Map<String, VerifiedHits> sumByRole(Stream<Observation> notes) {
        return notes.filter(each -> each.what() == Kind.VERIFIED)
                .map(Observation::words)
                .collect(Collectors.toMap(
                        words -> String.join(" ", words.subList(2, words.size())),
                        words -> new VerifiedHits(Long.parseLong(words.get(0)), Long.parseLong(words.get(1))),
                        VerifiedHits::plus,
                        TreeMap::new));
    }

    @Override
    public void run() {
        Map<String, VerifiedHits> logged = new TreeMap<>();
        while (true) {
            VerifiedHits.byRole(factory).forEach((role, now) -> {
                VerifiedHits before = logged.getOrDefault(role, VerifiedHits.NONE);
                if (!now.equals(before)) {
                    String verified = String.valueOf(now.verified() - before.verified());
                    String wrong = String.valueOf(now.wrong() - before.wrong());
                    notes.write(new Observation(Kind.VERIFIED, 0, 0, System.nanoTime(), verified, wrong, role));
                    logged.put(role, now);
                }
            });
            LockSupport.parkNanos(PERIOD_NANOS);
        }
    }
}
