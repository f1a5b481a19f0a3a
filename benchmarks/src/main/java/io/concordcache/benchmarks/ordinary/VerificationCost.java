package io.concordcache.benchmarks.ordinary;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.logging.LogManager;
import java.util.stream.IntStream;

/**
 * Measures what verifying a share of the hits costs the warm mix of the ordinary model, on a single node. The instances
 * serve the same requests in alternating slices. A second instance without verification shows the noise.
 */
public final class VerificationCost {
    private static final List<String> SHARES = List.of("off", "off", "0.1%", "1%");
    private static final int SLICE_REQUESTS = 500;
    private static final long PHASE_NANOS = TimeUnit.SECONDS.toNanos(20);

    private VerificationCost() {}

    /** Takes no arguments. */
    public static void main(String[] arguments) {
        LogManager.getLogManager().reset();
        List<Candidate> candidates = IntStream.range(0, SHARES.size())
                .mapToObj(i -> new Candidate(SHARES.get(i), "shop" + i))
                .toList();
        try {
            alternate(candidates);
            candidates.forEach(Candidate::reset);
            alternate(candidates);
            System.out.println("| `verify` | time, median ratio | SQL statements per 1,000 requests |\n|---|---|---|");
            candidates.forEach(each -> System.out.println(each.row(candidates.get(0))));
        } finally {
            candidates.forEach(Candidate::close);
        }
    }

    private static void alternate(List<Candidate> candidates) {
        List<Request> mix = Traffic.mix(1);
        List<Candidate> order = new ArrayList<>(candidates);
        Random random = new Random(1);
        long end = System.nanoTime() + PHASE_NANOS;
        for (int first = 0; System.nanoTime() - end < 0; first = (first + SLICE_REQUESTS) % mix.size()) {
            Collections.shuffle(order, random);
            for (Candidate each : order) {
                each.serve(mix.subList(first, first + SLICE_REQUESTS));
            }
        }
    }

    private static final class Candidate {
        private final String share;
        private final InMemoryDatabase database = new InMemoryDatabase();
        private final Instance instance;
        private final List<Long> sliceNanos = new ArrayList<>();
        private long statements;

        Candidate(String share, String regionPrefix) {
            this.share = share;
            instance = new Instance(
                    database,
                    Map.of(
                            "hibernate.cache.region.factory_class", "concord",
                            "hibernate.cache.region_prefix", regionPrefix,
                            "hibernate.cache.concord.verify", share),
                    (cache, request) -> {});
            instance.prepare();
        }

        void serve(List<Request> slice) {
            long start = System.nanoTime();
            List<Response> responses = instance.serve(slice);
            sliceNanos.add(System.nanoTime() - start);
            responses.forEach(response -> statements += response.statements().size());
        }

        void reset() {
            sliceNanos.clear();
            statements = 0;
        }

        String row(Candidate baseline) {
            double[] ratios = IntStream.range(0, sliceNanos.size())
                    .mapToDouble(i -> (double) sliceNanos.get(i) / baseline.sliceNanos.get(i))
                    .sorted()
                    .toArray();
            double perThousand = 1000.0 * statements / ratios.length / SLICE_REQUESTS;
            return String.format(Locale.ROOT, "| %s | %.3f | %.1f |", share, ratios[ratios.length / 2], perThousand);
        }

        void close() {
            instance.close();
            database.close();
        }
    }
}
