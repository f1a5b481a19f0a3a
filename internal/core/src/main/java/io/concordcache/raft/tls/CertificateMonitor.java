package io.concordcache.raft.tls;

import io.concordcache.raft.store.metrics.CertificateValidity;
import io.concordcache.raft.store.metrics.CertificateValidity.Kind;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Decides when to warn of certificates that expire. Open connections outlive them, so nothing else fails until the next failover. Thread-safe. */
final class CertificateMonitor {
    private static final long REPEAT_MILLIS = Duration.ofDays(1).toMillis();
    private static final Comparator<X509Certificate> BY_EXPIRY = Comparator.comparing(X509Certificate::getNotAfter);

    /** A certificate whose expiry ends new connections. */
    record Watched(String subject, CertificateValidity validity) {}

    /** The time of each warning in the last day. */
    private final Map<String, Long> warned = new HashMap<>();

    /** A path from the node's certificate to a trusted authority, reduced to the certificates that can end it. */
    private record TrustPath(X509Certificate firstToExpire, X509Certificate authority) {
        static final Comparator<TrustPath> BY_LIFETIME = Comparator.<TrustPath, X509Certificate>comparing(
                        path -> earlier(path.firstToExpire, path.authority), BY_EXPIRY)
                .thenComparing(TrustPath::authority, BY_EXPIRY);
    }

    /**
     * Selects the authority of the certification path that stays valid longest, and the certificate of that path that expires first. A chain
     * may continue beyond that path, as with a cross-signed root. If no path leads to a trusted authority, the whole chain counts, and
     * the authority that expires last, because a trust store may hold authorities that nobody uses.
     */
    static List<Watched> select(List<X509Certificate> chain, List<X509Certificate> trusted) {
        Optional<TrustPath> best = paths(chain, trusted).max(TrustPath.BY_LIFETIME);
        List<Watched> selected = new ArrayList<>();
        best.map(TrustPath::firstToExpire)
                .or(() -> chain.stream().min(BY_EXPIRY))
                .ifPresent(first -> selected.add(watched(Kind.CERTIFICATE, first)));
        best.map(TrustPath::authority)
                .or(() -> trusted.stream().max(BY_EXPIRY))
                .ifPresent(authority -> selected.add(watched(Kind.AUTHORITY, authority)));
        return List.copyOf(selected);
    }

    /** Each certificate of a chain has issued the one before it, so a path is a beginning of the chain. */
    private static Stream<TrustPath> paths(List<X509Certificate> chain, List<X509Certificate> trusted) {
        return IntStream.range(0, chain.size())
                .boxed()
                .flatMap(last -> trusted.stream()
                        .filter(authority -> authority.equals(chain.get(last)) || hasIssued(authority, chain.get(last)))
                        .map(authority ->
                                new TrustPath(Collections.min(chain.subList(0, last + 1), BY_EXPIRY), authority)));
    }

    private static X509Certificate earlier(X509Certificate one, X509Certificate other) {
        return BY_EXPIRY.compare(one, other) <= 0 ? one : other;
    }

    private static boolean hasIssued(X509Certificate authority, X509Certificate certificate) {
        if (!authority.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
            return false;
        }
        try {
            certificate.verify(authority.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false; // an authority with the same name and another key
        }
    }

    private static Watched watched(Kind kind, X509Certificate certificate) {
        return new Watched(
                certificate.getSubjectX500Principal().getName(),
                new CertificateValidity(
                        kind,
                        certificate.getNotBefore().toInstant().toEpochMilli(),
                        certificate.getNotAfter().toInstant().toEpochMilli()));
    }

    /** Returns the warnings that are due: once a day for each certificate, and at once when it has expired. */
    synchronized List<String> dueWarnings(List<Watched> certificates, long nowMillis) {
        warned.values().removeIf(at -> nowMillis - at >= REPEAT_MILLIS);
        List<String> due = new ArrayList<>();
        for (Watched each : certificates) {
            if (each.validity.isExpiring(nowMillis)) {
                String warning = "the " + each.validity.kind().label() + " '"
                        + each.subject.replaceAll("\\p{Cntrl}", "?") + "' " + each.validity.describe(nowMillis);
                if (warned.putIfAbsent(warning, nowMillis) == null) {
                    due.add(warning);
                }
            }
        }
        return due;
    }
}
