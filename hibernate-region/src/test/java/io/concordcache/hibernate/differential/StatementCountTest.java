package io.concordcache.hibernate.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.Databases;
import io.concordcache.raft.local.LocalStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Counts the SQL statements of each {@link Workload} and {@link Model}, so that no change loses cache hits unnoticed. */
@Tag("slow")
class StatementCountTest {
    private static final String REWRITE = "differential.rewrite";
    private static final Path TABLE = Path.of("src", "test", "resources", "differential", "statement-counts.txt");
    private static final String LINE = "%-19s %-21s %8s %8s %8s %14s %14s\n";
    private static final String HEADER =
            """
            # SQL statements for each mapping and workload; StatementCountTest writes this file with -Ddifferential.rewrite=true.
            # A transaction is wrong if its result or exception differs from that without a cache.
            """ + line("model", "workload", "no-cache", "ehcache", "concord", "ehcache-wrong", "concord-wrong");

    /** The store's clock advances only between transactions. */
    private final AtomicLong nowMillis = new AtomicLong(1_700_000_000_000L);

    private record Measurement(long statements, List<List<String>> results) {
        long differencesFrom(Measurement expected) {
            return IntStream.range(0, results.size())
                    .filter(i -> !results.get(i).equals(expected.results.get(i)))
                    .count();
        }
    }

    @Test
    void theCountsEqualTheCommittedTable() throws IOException, ReflectiveOperationException {
        StringBuilder table = new StringBuilder(HEADER);
        Logger libraries = Logger.getLogger("org"); // Hibernate logs each constraint violation, and Ehcache each cache
        Level level = libraries.getLevel();
        libraries.setLevel(Level.OFF);
        try (EhcacheLoader ehcache = new EhcacheLoader()) {
            for (Model model : Model.plain().toList()) {
                table.append('\n').append(lines(model, ehcache.settings()));
            }
        } finally {
            libraries.setLevel(level);
        }
        if (Boolean.getBoolean(REWRITE)) {
            Files.writeString(TABLE, table);
        }

        assertThat(TABLE)
                .as("if the change is intended, run with -D%s=true and commit the table", REWRITE)
                .hasContent(table.toString());
    }

    private String lines(Model model, Map<String, ?> ehcacheSettings) {
        StringBuilder lines = new StringBuilder();
        // This store applies each load in the calling thread.
        try (LocalStore store = new LocalStore(nowMillis::get);
                SessionFactory uncached = open(model, Comparison.NO_CACHE);
                SessionFactory withEhcache = open(model, ehcacheSettings);
                SessionFactory withConcord = open(model, Map.of("hibernate.cache.concord.store", store))) {
            for (Workload workload : Workload.values()) {
                if (workload.appliesTo(model)) {
                    Measurement none = measure(uncached, model, workload);
                    Measurement ehcache = measure(withEhcache, model, workload);
                    Measurement concord = measure(withConcord, model, workload);
                    lines.append(line(
                            model,
                            workload,
                            none.statements,
                            ehcache.statements,
                            concord.statements,
                            ehcache.differencesFrom(none),
                            concord.differencesFrom(none)));
                }
            }
        }
        return lines.toString();
    }

    private static String line(Object... cells) {
        return String.format(Locale.ROOT, LINE, cells);
    }

    private static SessionFactory open(Model model, Map<String, ?> cache) {
        return model.open("jdbc:h2:mem:" + UUID.randomUUID(), cache);
    }

    private Measurement measure(SessionFactory factory, Model model, Workload workload) {
        List<List<String>> results = new ArrayList<>();
        workload.preparation(model).forEach(script -> results.add(run(factory, script)));
        long statements = Databases.selects(
                factory, () -> workload.counted(model).forEach(script -> results.add(run(factory, script))));
        return new Measurement(statements, results);
    }

    private List<String> run(SessionFactory factory, Script script) {
        nowMillis.incrementAndGet();
        return ScriptRunner.run(factory, script);
    }
}
