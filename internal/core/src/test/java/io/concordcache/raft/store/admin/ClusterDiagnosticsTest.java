package io.concordcache.raft.store.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.store.admin.ClusterDiagnostics.Client;
import io.concordcache.raft.store.admin.MemberDiagnostics.Connection;
import io.concordcache.raft.store.metrics.CertificateValidity;
import io.concordcache.raft.store.metrics.CertificateValidity.Kind;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClusterDiagnosticsTest {
    private static final long NOW = 95;
    private static final List<CertificateValidity> EXPIRING = List.of(new CertificateValidity(Kind.AUTHORITY, 0, 100));

    private static MemberDiagnostics serving(Connection... clients) {
        return new MemberDiagnostics(List.of(clients), 0, 0, List.of());
    }

    private static List<String> warnings(long elections, Duration twoVoters) {
        return new ClusterDiagnostics(
                        Map.of(
                                "a",
                                serving(),
                                "b",
                                new MemberDiagnostics(List.of(), elections, twoVoters.toMillis(), List.of())),
                        List.of(),
                        NOW)
                .warnings();
    }

    @Test
    void aClientAppearsOnceAndAnOlderOneForEachConnection() {
        Connection older = new Connection(null, "h:1", null, 0, List.of());
        ClusterDiagnostics cluster = new ClusterDiagnostics(
                Map.of(
                        "a", serving(older, new Connection("x", "i:1", "0.7.0", 0, List.of())),
                        "b", serving(older, new Connection("x", "i:2", "0.7.0", 500, List.of()))),
                List.of(),
                NOW);
        assertThat(cluster.clients())
                .containsExactly(
                        new Client("i:1", "0.7.0", List.of("a", "b"), 500, List.of()),
                        new Client("h:1", null, List.of("a"), 0, List.of()),
                        new Client("h:1", null, List.of("b"), 0, List.of()))
                .extracting(Client::delaysWrites)
                .containsExactly(true, false, false);
    }

    @Test
    void aRolloutCausesNoWarning() {
        assertThat(warnings(5, Duration.ofMinutes(4))).isEmpty();
        assertThat(warnings(47, Duration.ZERO)).singleElement().asString().contains("47 times");
        assertThat(warnings(0, Duration.ofMinutes(5)))
                .singleElement()
                .asString()
                .contains("two voters");
    }

    @Test
    void aSharedAuthorityHasOneWarningWithoutHiddenAddresses() {
        MemberDiagnostics member = new MemberDiagnostics(List.of(), 0, 0, EXPIRING);
        assertThat(new ClusterDiagnostics(Map.of("a", member, "b", member), List.of(), NOW).warnings())
                .singleElement()
                .asString()
                .contains("authority of member a and 1 more of the members and clients expires at");

        ClusterDiagnostics cluster = new ClusterDiagnostics(
                Map.of("a", serving(new Connection("x", "i:1", "0.7.0", 0, EXPIRING))), List.of(), NOW);
        assertThat(cluster.warnings()).singleElement().asString().contains("client i:1");
        assertThat(cluster.withoutAddresses().warnings())
                .singleElement()
                .asString()
                .doesNotContain("i:1");
    }

    @Test
    void anIncompleteListOfClientsSaysSo() {
        Connection[] many = new Connection[MemberDiagnostics.MAX_CLIENTS];
        Arrays.fill(many, new Connection(null, "h:1", null, 0, List.of()));
        assertThat(new ClusterDiagnostics(Map.of("a", serving(many)), List.of("b"), NOW)
                        .withoutAddresses()
                        .warnings())
                .satisfiesExactly(
                        older -> assertThat(older).contains("of b are not listed"),
                        full -> assertThat(full).contains("only 1000 clients of a"));
    }
}
