package io.concordcache.raft.tls;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import org.jspecify.annotations.Nullable;

/** Reads and writes the subset of ASN.1 DER (X.690) that private key containers need. */
final class Der {
    static final int INTEGER = 0x02;
    static final int OCTETS = 0x04;
    static final int OBJECT_ID = 0x06;
    static final int SEQUENCE = 0x30;

    private static final int LONG_FORM = 0x80;
    private static final int MAX_LENGTH_BYTES = 3;

    private final ByteBuffer elements;

    private Der(ByteBuffer elements) {
        this.elements = elements;
    }

    static Der of(byte[] elements) {
        return new Der(ByteBuffer.wrap(elements));
    }

    /** Whether the next element has this tag. */
    boolean isNext(int tag) {
        return elements.hasRemaining() && (elements.get(elements.position()) & 0xff) == tag;
    }

    /** Returns a reader for the contents of the next element, which must have this tag. */
    Der within(int tag) throws GeneralSecurityException {
        return of(content(tag));
    }

    /** Returns the contents of the next element, which must have this tag. */
    byte[] content(int tag) throws GeneralSecurityException {
        try {
            if (!isNext(tag)) {
                throw corrupt(null);
            }
            elements.get();
            int length = length();
            if (length > elements.remaining()) {
                throw corrupt(null);
            }
            byte[] content = new byte[length];
            elements.get(content);
            return content;
        } catch (BufferUnderflowException e) {
            throw corrupt(e);
        }
    }

    private int length() throws GeneralSecurityException {
        int first = elements.get() & 0xff;
        if (first < LONG_FORM) {
            return first;
        }
        int bytes = first - LONG_FORM;
        if (bytes == 0 || bytes > MAX_LENGTH_BYTES) {
            throw corrupt(null);
        }
        int length = 0;
        for (int i = 0; i < bytes; i++) {
            length = (length << Byte.SIZE) | (elements.get() & 0xff);
        }
        return length;
    }

    private static GeneralSecurityException corrupt(@Nullable Throwable cause) {
        return new GeneralSecurityException("holds a corrupt private key", cause);
    }

    /** Encodes an element with these contents. */
    static byte[] element(int tag, byte[]... parts) {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            content.writeBytes(part);
        }
        int length = content.size();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (length < LONG_FORM) {
            out.write(length);
        } else {
            int bytes = (Integer.SIZE - Integer.numberOfLeadingZeros(length) + Byte.SIZE - 1) / Byte.SIZE;
            out.write(LONG_FORM + bytes);
            for (int i = bytes - 1; i >= 0; i--) {
                out.write(length >> (i * Byte.SIZE));
            }
        }
        out.writeBytes(content.toByteArray());
        return out.toByteArray();
    }
}
