package io.concordcache.raft.marshal;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.net.MalformedURLException;
import java.net.Proxy;
import java.net.URL;
import java.net.URLConnection;
import java.net.URLStreamHandler;
import java.nio.ByteBuffer;

/**
 * The serialized substitute for a {@code java.net.URL}. Hashing or comparing a URL, as a set does during
 * deserialization, resolves its host in DNS. The deserialized URL avoids that until the whole object graph has been
 * read, and then behaves normally. The name and fields of this class are part of the stored format.
 */
@SuppressWarnings("deprecation") // URI rejects text that a stored URL may have, such as spaces
final class StoredUrl implements Serializable {
    private static final long serialVersionUID = 1;

    /** The JDK's marker for a hash that has not been computed. */
    private static final int NO_HASH = -1;

    private final String text;
    /** The URL's hash at the writer, so that a set has the same elements after deserialization. */
    private final int hash;

    private transient Handler handler = new Handler(NO_HASH);

    private StoredUrl(String text, int hash) {
        this.text = text;
        this.hash = hash;
    }

    static StoredUrl of(URL url) {
        return new StoredUrl(url.toExternalForm(), knownHash(url));
    }

    /**
     * Reads the cached hash from the URL's serialized form, since {@code hashCode} would resolve the host. The hash and
     * the port are the first values after the class descriptor and its null superclass (see the JDK's Serialized Form).
     */
    private static int knownHash(URL url) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(url);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        ByteBuffer all = ByteBuffer.wrap(bytes.toByteArray());
        while (all.getShort() != 0x7870) {
            all.position(all.position() - 1);
        }
        return all.getInt();
    }

    private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
        in.defaultReadObject();
        handler = new Handler(hash);
        in.registerValidation(handler::complete, 0);
    }

    private Object readResolve() throws MalformedURLException {
        return new URL(null, text, handler);
    }

    /** Delegates to a URL with the same text and the protocol's standard handler. */
    private static final class Handler extends URLStreamHandler {
        private final int hash;
        private volatile boolean reading = true;
        private volatile int defaultPort = -1;

        Handler(int hash) {
            this.hash = hash;
        }

        void complete() {
            reading = false;
        }

        private static URL usual(URL url) {
            try {
                return new URL(url.toExternalForm());
            } catch (MalformedURLException e) {
                throw new IllegalStateException("a deserialized URL is malformed: " + url, e);
            }
        }

        @Override
        protected void parseURL(URL url, String text, int start, int end) {
            URL parsed;
            try {
                // A URL created relative to a deserialized one starts as a copy of it.
                parsed = url.getPath() == null ? new URL(text) : new URL(usual(url), text);
            } catch (MalformedURLException e) {
                throw new IllegalArgumentException(e.getMessage(), e);
            }
            defaultPort = parsed.getDefaultPort();
            setURL(
                    url,
                    parsed.getProtocol(),
                    parsed.getHost(),
                    parsed.getPort(),
                    parsed.getAuthority(),
                    parsed.getUserInfo(),
                    parsed.getPath(),
                    parsed.getQuery(),
                    parsed.getRef());
        }

        @Override
        protected int hashCode(URL url) {
            return reading ? hash : usual(url).hashCode();
        }

        @Override
        @SuppressWarnings("URLEqualsHashCode") // as URL itself compares
        protected boolean equals(URL one, URL other) {
            return reading
                    ? one.toExternalForm().equals(other.toExternalForm())
                    : usual(one).equals(usual(other));
        }

        @Override
        protected boolean sameFile(URL one, URL other) {
            return usual(one).sameFile(usual(other));
        }

        @Override
        protected int getDefaultPort() {
            return defaultPort;
        }

        @Override
        protected URLConnection openConnection(URL url) throws IOException {
            return usual(url).openConnection();
        }

        @Override
        protected URLConnection openConnection(URL url, Proxy proxy) throws IOException {
            return usual(url).openConnection(proxy);
        }
    }
}
