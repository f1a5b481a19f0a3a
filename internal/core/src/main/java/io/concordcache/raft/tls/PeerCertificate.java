package io.concordcache.raft.tls;

import io.concordcache.raft.store.Member;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * The identity of a connection's peer, from its verified certificate.
 *
 * @param subject the certificate's subject, for messages and logs; "nobody" without a certificate
 * @param names the host names and addresses among its subject alternative names
 */
public record PeerCertificate(String subject, List<String> names) {
    /** A peer that presented no certificate. */
    public static final PeerCertificate NOBODY = new PeerCertificate("nobody", List.of());

    private static final int DNS = 2;
    private static final int ADDRESS = 7;

    public PeerCertificate {
        names = List.copyOf(names);
    }

    /** Returns the peer of a session, or {@link #NOBODY} if it has no certificate. */
    public static PeerCertificate of(@Nullable SSLSession session) {
        if (session == null) {
            return NOBODY;
        }
        try {
            X509Certificate certificate = (X509Certificate) session.getPeerCertificates()[0];
            return new PeerCertificate(certificate.getSubjectX500Principal().getName(), names(certificate));
        } catch (SSLPeerUnverifiedException e) {
            return NOBODY;
        } catch (CertificateParsingException e) {
            return new PeerCertificate("a certificate with unreadable names", List.of());
        }
    }

    private static List<String> names(X509Certificate certificate) throws CertificateParsingException {
        Collection<List<?>> all = certificate.getSubjectAlternativeNames();
        List<String> names = new ArrayList<>();
        for (List<?> each : all == null ? List.<List<?>>of() : all) {
            if (each.get(0).equals(DNS) || each.get(0).equals(ADDRESS)) {
                names.add(String.valueOf(each.get(1)));
            }
        }
        return names;
    }

    /** Returns the names that identify the certificate: its subject alternative names and its common names. */
    public List<String> identities() {
        List<String> all = new ArrayList<>(names);
        all.addAll(commonNames());
        return all;
    }

    /** Returns the common names (CN) in the subject; usually one. */
    public List<String> commonNames() {
        List<String> all = new ArrayList<>();
        try {
            for (Rdn part : new LdapName(subject).getRdns()) {
                if (part.getType().equalsIgnoreCase("CN")) {
                    all.add(String.valueOf(part.getValue()));
                }
            }
        } catch (InvalidNameException e) {
            // no certificate, or an unreadable one: it has no common name
        }
        return all;
    }

    /** Whether the certificate is for the host or the name of this member. */
    public boolean identifies(Member member) {
        return names.stream().anyMatch(name -> name.equals(member.name()) || isFor(name, member.host()));
    }

    /** Matches a host name as in RFC 6125: a wildcard stands for the first label only. */
    private static boolean isFor(String name, String host) {
        if (isAddress(host)) {
            return isAddress(name) && address(name).equals(address(host));
        }
        String wanted = host.toLowerCase(Locale.ROOT);
        String given = name.toLowerCase(Locale.ROOT);
        int dot = wanted.indexOf('.');
        return given.equals(wanted)
                || (given.startsWith("*.")
                        && given.indexOf('.', 2) > 0
                        && dot > 0
                        && wanted.substring(dot).equals(given.substring(1)));
    }

    private static boolean isAddress(String text) {
        return text.indexOf(':') >= 0 || text.matches("[0-9]+(\\.[0-9]+){3}");
    }

    /** Does no DNS lookup, because the text is an address literal. */
    private static InetAddress address(String text) {
        try {
            return InetAddress.getByName(text);
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException(text + " is not an IP address", e);
        }
    }

    @Override
    public String toString() {
        return names.isEmpty() ? subject : subject + " " + names;
    }
}
