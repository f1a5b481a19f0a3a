package io.concordcache.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.admin.EntryText;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.member.Ballast;
import io.concordcache.raft.member.SmallStores;
import io.concordcache.raft.member.StoreRole;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The data commands against servers that reach their budget. */
@Timeout(120)
@Tag("slow")
class FullStoreCommandsTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @TempDir
    Path directory;

    private SmallStores stores;

    private int run(String line) {
        out.getBuffer().setLength(0);
        err.getBuffer().setLength(0);
        return Main.commandLine()
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute((line + " --servers " + stores.servers()).split(" "));
    }

    private long id(String cache) {
        return stores.store().cache(cache).id();
    }

    private long size(String cache) {
        return stores.store().size(id(cache));
    }

    /** Writes a file with this many entries of 1 KB. */
    private Path entries(int count) throws IOException {
        return Files.write(
                directory.resolve(count + ".jsonl"),
                IntStream.range(0, count)
                        .mapToObj(i -> "{\"key\":\"k" + i + "\",\"value\":\"" + "v".repeat(1_000) + "\"}")
                        .toList());
    }

    @Test
    void againstASingleServer() throws IOException {
        check(StoreRole.SINGLE_NODE);
    }

    @Test
    @Tag("long")
    void againstThreeServers() throws IOException {
        check(StoreRole.MEMBER);
    }

    private void check(StoreRole role) throws IOException {
        try (SmallStores started = new SmallStores(role)) {
            stores = started;
            assertThat(run("cache create orders")).isZero();
            putAndImportReportRefusals();
            restoreReportsRefusalsAndEvictions();
            aLockedKeyIsNotCountedAsWritten();
        }
    }

    private void putAndImportReportRefusals() throws IOException {
        assertThat(run("import orders " + entries(4_000))).isOne();
        assertThat(size("orders")).isPositive();
        assertThat(err.toString()).contains("memory.max", "(" + size("orders") + " entries were imported)");
        assertThat(out.toString()).isEmpty();

        Ballast ballast = new Ballast(stores.store());
        assertThat(run("put orders new shipped")).isOne();
        assertThat(err.toString()).contains("memory.max");
        assertThat(run("cache clear orders --yes")).isZero();
        ballast.close();
        assertThat(run("put orders new shipped")).isZero();
    }

    private void restoreReportsRefusalsAndEvictions() throws IOException {
        Path unlimited = directory.resolve("unlimited");
        Path bounded = directory.resolve("bounded");
        assertThat(run("import orders " + entries(2_000))).isZero();
        assertThat(run("backup " + unlimited)).isZero();
        assertThat(run("cache alter orders --max-entries 10000")).isZero();
        assertThat(run("backup " + bounded)).isZero();
        assertThat(run("cache destroy orders --yes")).isZero();
        assertThat(run("cache create other")).isZero();
        assertThat(run("import other " + entries(1_300))).isZero();

        assertThat(run("restore " + unlimited)).isOne();
        assertThat(err.toString()).contains("only " + size("orders") + " of 2001 entries", "memory.max");
        assertThat(run("restore --replace " + bounded)).as(err::toString).isZero();
        assertThat(err.toString()).contains("evicted", "memory.max");

        assertThat(run("cache destroy other --yes")).isZero();
        assertThat(run("restore --replace " + bounded)).isZero();
        assertThat(err.toString()).isEmpty();
        assertThat(size("orders")).isEqualTo(2_001);
    }

    private void aLockedKeyIsNotCountedAsWritten() throws IOException {
        stores.store()
                .execute(new Command.LockKey(id("orders"), EntryText.key(EntryText.KeyType.STRING, "k0"), 60_000));

        assertThat(run("put orders k0 shipped")).isOne();
        assertThat(run("import orders " + entries(2))).isOne();
        assertThat(err.toString()).contains("lock", "(0 entries were imported)");
    }
}
