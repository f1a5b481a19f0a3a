package io.concordcache.raft.tls;

import io.concordcache.raft.store.CertificateValidity;
import io.concordcache.raft.store.CertificateValidity.Kind;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Decides when to warn of certificates that expire. Open connections outlive them, so nothing else fails until the next failover. Thread-safe. */
final class CertificateMonitor {
    private static final long REPEAT_MILLIS = Duration.ofDays(1).toMillis();
    private static final Comparator<X509Certificate> BY_EXPIRY = Comparator.comparing(X509Certificate::getNotAfter);

    /** A certificate whose expiry ends new connections. */
    record Watched(String subject, CertificateValidity validity) {}

    /** The time of each warning in the last day. */
    private final Map<String, Long> warned = new HashMap<>();

    /**
     * Selects the certificate of the chain that expires first, and the authority that has issued the chain. If no trusted one has, it selects the
     * one that expires last, because a trust store may hold authorities that nobody uses.
     */
    static List<Watched> select(List<X509Certificate> chain, List<X509Certificate> trusted) {
        List<Watched> selected = new ArrayList<>();
        chain.stream().min(BY_EXPIRY).ifPresent(first -> selected.add(watched(Kind.CERTIFICATE, first)));
        trusted.stream()
                .filter(authority -> chain.stream().anyMatch(each -> hasIssued(authority, each)))
                .max(BY_EXPIRY)
                .or(() -> trusted.stream().max(BY_EXPIRY))
                .ifPresent(authority -> selected.add(watched(Kind.AUTHORITY, authority)));
        return List.copyOf(selected);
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
