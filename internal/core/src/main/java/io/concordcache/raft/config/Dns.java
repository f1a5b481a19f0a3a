package io.concordcache.raft.config;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Properties;
import javax.naming.NameNotFoundException;
import javax.naming.NamingException;
import javax.naming.NoInitialContextException;
import javax.naming.directory.Attribute;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;

/** The DNS lookups for member discovery. Both methods block. */
interface Dns {
    /** Returns the addresses of a name; empty if it does not exist. */
    List<InetAddress> addresses(String name);

    /**
     * Returns the names of an address (PTR, RFC 1035) without the trailing dot; empty if there are none.
     *
     * @throws IOException if the server does not respond
     */
    List<String> names(InetAddress address) throws IOException;

    /**
     * Returns the system's resolver. Reverse lookups bypass the {@code hosts} file, which may name this machine
     * differently than its peers do.
     */
    static Dns system() {
        return new Server("dns:");
    }

    /**
     * Resolves through one DNS server.
     *
     * @param url the server for reverse lookups; {@code dns:} for the system's
     */
    record Server(String url) implements Dns {
        private static final String TIMEOUT_MILLIS = "500";
        private static final String TRIES = "2";
        private static final int IPV4_BYTES = 4;

        @Override
        public List<InetAddress> addresses(String name) {
            try {
                return List.of(InetAddress.getAllByName(name));
            } catch (UnknownHostException e) {
                return List.of();
            }
        }

        @Override
        @SuppressWarnings("BanJNDI") // the DNS provider returns strings, never objects
        public List<String> names(InetAddress address) throws IOException {
            Properties environment = new Properties();
            environment.setProperty(DirContext.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
            environment.setProperty(DirContext.PROVIDER_URL, url);
            environment.setProperty("com.sun.jndi.dns.timeout.initial", TIMEOUT_MILLIS);
            environment.setProperty("com.sun.jndi.dns.timeout.retries", TRIES);
            List<String> names = new ArrayList<>();
            try {
                DirContext dns = new InitialDirContext(environment);
                try {
                    Attribute found = dns.getAttributes(reversed(address.getAddress()), new String[] {"PTR"})
                            .get("PTR");
                    if (found != null) {
                        for (Object name : Collections.list(found.getAll())) {
                            names.add(String.valueOf(name).replaceAll("\\.$", ""));
                        }
                    }
                } finally {
                    dns.close();
                }
            } catch (NameNotFoundException | NoInitialContextException e) {
                return List.of(); // the latter if this JVM lacks the JNDI DNS module
            } catch (NamingException e) {
                throw new IOException("reverse DNS lookup failed for " + address, e);
            }
            return names;
        }

        private static String reversed(byte[] address) {
            StringBuilder name = new StringBuilder();
            if (address.length == IPV4_BYTES) {
                for (byte each : address) {
                    name.insert(0, (each & 0xff) + ".");
                }
                return name + "in-addr.arpa";
            }
            for (char digit : HexFormat.of().formatHex(address).toCharArray()) {
                name.insert(0, digit + ".");
            }
            return name + "ip6.arpa";
        }
    }
}
