package io.concordcache.benchmarks.member;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** The type of the cached values. */
public enum ValueType {
    /** An immutable String of the requested length. */
    STRING(String.class) {
        @Override
        public Object make(SplittableRandom random, int bytes) {
            return text(random, bytes);
        }
    },

    /** A mutable list of four Strings with the requested total length. */
    LIST(ArrayList.class) {
        @Override
        public Object make(SplittableRandom random, int bytes) {
            List<String> parts = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                parts.add(text(random, bytes / 4));
            }
            return parts;
        }
    },

    /** A byte array of the requested length. */
    BYTES(byte[].class) {
        @Override
        public Object make(SplittableRandom random, int bytes) {
            byte[] value = new byte[bytes];
            random.nextBytes(value);
            return value;
        }
    };

    private final Class<?> javaType;

    ValueType(Class<?> javaType) {
        this.javaType = javaType;
    }

    /** The class of the values. */
    public Class<?> javaType() {
        return javaType;
    }

    /** Creates a random value. */
    public abstract Object make(SplittableRandom random, int bytes);

    private static String text(SplittableRandom random, int length) {
        char[] characters = new char[length];
        for (int i = 0; i < length; i++) {
            characters[i] = (char) random.nextInt('a', 'z' + 1);
        }
        return new String(characters);
    }
}
