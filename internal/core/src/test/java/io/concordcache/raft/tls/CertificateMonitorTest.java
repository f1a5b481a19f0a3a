package io.concordcache.raft.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.log.LogLines;
import io.concordcache.raft.store.metrics.CertificateValidity;
import io.concordcache.raft.store.metrics.CertificateValidity.Kind;
import io.concordcache.raft.tls.CertificateMonitor.Watched;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CertificateMonitorTest {
    private static final long HOUR = Duration.ofHours(1).toMillis();

    private final CertificateMonitor monitor = new CertificateMonitor();

    private static List<Watched> valid(long fromHour, long untilHour) {
        return List.of(
                new Watched("CN=a", new CertificateValidity(Kind.CERTIFICATE, fromHour * HOUR, untilHour * HOUR)));
    }

    @ParameterizedTest
    @CsvSource({"365, 335", "90, 81", "3650, 3620"})
    void warnsDailyInTheLastPartOfTheLifetime(int days, int firstWarning) {
        assertThat(LongStream.rangeClosed(0, days * 24L)
                        .filter(hour -> !monitor.dueWarnings(valid(0, days * 24L), hour * HOUR)
                                .isEmpty()))
                .isEqualTo(LongStream.rangeClosed(firstWarning, days)
                        .map(day -> day * 24)
                        .boxed()
                        .toList());
    }

    @Test
    void aCertificateOfOneDayIsSilentWhileItIsRenewed() {
        for (long hour = 0; hour < 1000; hour++) {
            long issued = hour - hour % 20;
            assertThat(monitor.dueWarnings(valid(issued, issued + 24), hour * HOUR))
                    .isEmpty();
        }
    }

    @Test
    void theExpiryItselfIsReportedAtOnce() {
        assertThat(monitor.dueWarnings(valid(0, 24), 23 * HOUR))
                .singleElement()
                .asString()
                .contains("expires at");
        assertThat(monitor.dueWarnings(valid(0, 24), 25 * HOUR))
                .singleElement()
                .asString()
                .contains("expired at");
    }

    @Test
    void theIssuingAuthorityCountsAndAnUnusedOneDoesNot(@TempDir Path directory) throws IOException {
        TestCa old = new TestCa("monitored", Duration.ofDays(1));
        TestCa next = new TestCa("monitored");
        TlsSettings settings = old.write(directory, old.issue("a"));
        TestCa.trust(directory, next, old);
        try (LogLines log = new LogLines(Tls.class.getName());
                Tls member = Tls.open(settings);
                Tls adminPort = Tls.open(settings)) {
            assertThat(expiring(member)).isEqualTo(expiring(adminPort)).containsExactly(Kind.AUTHORITY);
            assertThat(log.warnings())
                    .singleElement()
                    .asString()
                    .contains("the authority 'CN=monitored' expires at", directory.toString());
        }
        TestCa.renew(directory, next.issue("a"));
        try (Tls renewed = Tls.open(settings)) {
            assertThat(expiring(renewed)).isEmpty();
        }
    }

    @Test
    void anExpiredCrossSignedCertificateDoesNotHideTheOwnExpiry(@TempDir Path directory) throws IOException {
        TestCa root = new TestCa("root");
        TestCa retired = new TestCa("retired", Duration.ofDays(-1));
        TlsSettings settings = root.write(directory, root.issue("a", Duration.ofDays(2)));
        extendChain(directory, retired.certify(root, Duration.ofDays(-1)));
        TestCa.trust(directory, retired, root);

        assertThat(TlsFiles.load(settings).certificates())
                .extracting(Watched::subject)
                .containsExactly("CN=a", "CN=root");
    }

    @Test
    void theValidPathThatLastsLongestCounts(@TempDir Path directory) throws IOException {
        TestCa root = new TestCa("root");
        TestCa retired = new TestCa("retired", Duration.ofDays(300));
        TestCa intermediate = new TestCa("intermediate");
        TlsSettings settings = root.write(directory, intermediate.issue("a"));
        extendChain(directory, root.certify(intermediate, Duration.ofDays(2)));
        extendChain(directory, retired.certify(root, Duration.ofDays(1)));
        TestCa.trust(directory, retired, root);

        assertThat(TlsFiles.load(settings).certificates())
                .extracting(Watched::subject)
                .containsExactly("CN=intermediate", "CN=root");

        TestCa.trust(directory, retired);
        assertThat(TlsFiles.load(settings).certificates())
                .extracting(Watched::subject)
                .containsExactly("CN=root", "CN=retired");
    }

    private static void extendChain(Path directory, byte[] certificate) throws IOException {
        Files.writeString(
                directory.resolve("certificate.pem"),
                TestCa.pem("CERTIFICATE", certificate),
                StandardOpenOption.APPEND);
    }

    private static List<Kind> expiring(Tls tls) {
        assertThat(tls.certificates()).hasSize(2);
        return tls.certificates().stream()
                .filter(each -> each.isExpiring(System.currentTimeMillis()))
                .map(CertificateValidity::kind)
                .toList();
    }
}
