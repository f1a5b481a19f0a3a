package io.concordcache.raft.marshal;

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
    static final byte BYTE = 6;
    static final byte SHORT = 7;
    static final byte CHARACTER = 8;
    static final byte INTEGER = 9;
    static final byte LONG = 10;
    static final byte FLOAT = 11;
    static final byte DOUBLE = 12;

    static final byte BYTES = 16;
    static final byte INTS = 17;
    static final byte LONGS = 18;
    static final byte STRINGS = 19;

    static final byte UUID = 24;
    static final byte BIG_INTEGER = 25;
    static final byte BIG_DECIMAL = 26;

    static final byte INSTANT = 32;
    static final byte DURATION = 33;
    static final byte LOCAL_DATE = 34;
    static final byte LOCAL_TIME = 35;
    static final byte LOCAL_DATE_TIME = 36;
    static final byte OFFSET_DATE_TIME = 37;
    static final byte ZONED_DATE_TIME = 38;
    static final byte YEAR = 39;
    static final byte YEAR_MONTH = 40;
    static final byte PERIOD = 41;
    static final byte ZONE_OFFSET = 42;
    static final byte DATE = 43;

    public static final byte ENUM = 48;
    public static final byte RECORD = 49;

    /** Followed by a Java serialization stream, including its header. */
    public static final byte SERIALIZED = 56;

    public static final byte JSON = 57;

    private Tag() {}
}
