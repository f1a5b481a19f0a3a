package io.concordcache.raft.marshal.format;

/**
 * The first byte of every encoding. Tags are never reused: a changed format gets a new tag and the old one stays
 * readable. Tags from 64 up belong to {@link io.concordcache.raft.marshal.compress.CompressingMarshaller}.
 */
public final class Tag {
    public static final byte STRING_LATIN1 = 1;
    public static final byte STRING_UTF8 = 2;
    public static final byte STRING_UTF16 = 3;
    public static final byte FALSE = 4;
    public static final byte TRUE = 5;
    public static final byte BYTE = 6;
    public static final byte SHORT = 7;
    public static final byte CHARACTER = 8;
    public static final byte INTEGER = 9;
    public static final byte LONG = 10;
    public static final byte FLOAT = 11;
    public static final byte DOUBLE = 12;

    public static final byte BYTES = 16;
    public static final byte INTS = 17;
    public static final byte LONGS = 18;
    public static final byte STRINGS = 19;

    public static final byte UUID = 24;
    public static final byte BIG_INTEGER = 25;
    public static final byte BIG_DECIMAL = 26;

    public static final byte INSTANT = 32;
    public static final byte DURATION = 33;
    public static final byte LOCAL_DATE = 34;
    public static final byte LOCAL_TIME = 35;
    public static final byte LOCAL_DATE_TIME = 36;
    public static final byte OFFSET_DATE_TIME = 37;
    public static final byte ZONED_DATE_TIME = 38;
    public static final byte YEAR = 39;
    public static final byte YEAR_MONTH = 40;
    public static final byte PERIOD = 41;
    public static final byte ZONE_OFFSET = 42;
    public static final byte DATE = 43;

    public static final byte ENUM = 48;
    public static final byte RECORD = 49;

    /** Followed by a Java serialization stream, including its header. */
    public static final byte SERIALIZED = 56;

    public static final byte JSON = 57;

    private Tag() {}
}
