package io.concordcache.raft.marshal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.concordcache.raft.marshal.format.Tag;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;

/**
 * Encodes strings losslessly in the shortest of Latin-1, UTF-8 and UTF-16. The choice depends only on the characters,
 * so equal strings produce equal bytes.
 */
public final class StringCodec {

    public static byte[] encode(String text) {
        int length = text.length();
        byte[] bytes = new byte[length + 1];
        bytes[0] = Tag.STRING_LATIN1;
        for (int i = 0; i < length; i++) {
            char c = text.charAt(i);
            if (c > 0xFF) {
                return encodeWide(text);
            }
            bytes[i + 1] = (byte) c;
        }
        return bytes;
    }

    static boolean isString(byte tag) {
        return tag == Tag.STRING_LATIN1 || tag == Tag.STRING_UTF8 || tag == Tag.STRING_UTF16;
    }

    /** Decodes a range whose first byte is the tag. */
    public static String decode(byte[] bytes, int from, int end) {
        int first = from + 1;
        return switch (bytes[from]) {
            case Tag.STRING_LATIN1 -> new String(bytes, first, end - first, ISO_8859_1);
            case Tag.STRING_UTF8 -> decodeUtf8(bytes, first, end);
            case Tag.STRING_UTF16 -> decodeUtf16(bytes, first, end);
            default -> throw new MarshalException("the bytes are corrupt: a string was expected");
        };
    }

    private static byte[] encodeWide(String text) {
        long utf8 = utf8Length(text);
        if (utf8 >= 0 && utf8 <= 2L * text.length()) {
            return new EncodingWriter(Tag.STRING_UTF8, (int) utf8)
                    .writeRaw(text.getBytes(UTF_8))
                    .toBytes();
        }
        EncodingWriter out = new EncodingWriter(Tag.STRING_UTF16, Math.multiplyExact(2, text.length()));
        for (int i = 0; i < text.length(); i++) {
            out.writeShort(text.charAt(i));
        }
        return out.toBytes();
    }

    /** Returns the length in UTF-8, or -1 if there is an unpaired surrogate, which UTF-8 cannot encode. */
    private static long utf8Length(String text) {
        long length = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < 0x80) {
                length++;
            } else if (c < 0x800) {
                length += 2;
            } else if (!Character.isSurrogate(c)) {
                length += 3;
            } else if (Character.isHighSurrogate(c)
                    && i + 1 < text.length()
                    && Character.isLowSurrogate(text.charAt(i + 1))) {
                length += 4;
                i++;
            } else {
                return -1;
            }
        }
        return length;
    }

    private static String decodeUtf8(byte[] bytes, int first, int end) {
        String text = new String(bytes, first, end - first, UTF_8);
        if (text.indexOf('\uFFFD') >= 0) {
            // String's decoder replaces malformed input with this character, so decode strictly only if it occurs.
            try {
                return UTF_8.newDecoder()
                        .decode(ByteBuffer.wrap(bytes, first, end - first))
                        .toString();
            } catch (CharacterCodingException e) {
                throw new MarshalException("the bytes are corrupt: not valid UTF-8", e);
            }
        }
        return text;
    }

    private static String decodeUtf16(byte[] bytes, int first, int end) {
        // Decoded manually, since the charset would replace unpaired surrogates.
        int length = end - first;
        if (length % 2 != 0) {
            throw new MarshalException("the bytes are corrupt: UTF-16 string has an odd length");
        }
        char[] chars = new char[length / 2];
        for (int i = 0; i < chars.length; i++) {
            chars[i] = (char) ((bytes[first + 2 * i] << 8) | (bytes[first + 2 * i + 1] & 0xFF));
        }
        return new String(chars);
    }

    private StringCodec() {}
}
