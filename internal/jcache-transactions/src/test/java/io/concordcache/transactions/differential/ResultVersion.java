package io.concordcache.transactions.differential;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;

/** The class loader of an instance. It defines {@link Row1} or {@link Row2} under one name, as two versions of the result class. */
final class ResultVersion extends ClassLoader {
    private static final String NAME = ResultVersion.class.getPackageName() + ".Row0";

    private final byte[] bytecode;
    private final Class<?> type;

    ResultVersion(int version) {
        super(ResultVersion.class.getClassLoader());
        try (InputStream original = ResultVersion.class.getResourceAsStream("Row" + version + ".class")) {
            bytecode = new String(original.readAllBytes(), ISO_8859_1)
                    .replace("Row" + version, "Row0")
                    .getBytes(ISO_8859_1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        type = defineClass(NAME, bytecode, 0, bytecode.length);
    }

    /** Returns what a method of this version returns for a row. */
    Object result(Object key, long revision) {
        Object[] components = {key, revision, "note " + revision};
        try {
            return type.getConstructors()[0].newInstance(Arrays.copyOf(components, type.getRecordComponents().length));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The class filter reads the bytecode. */
    @Override
    public InputStream getResourceAsStream(String name) {
        return name.equals(NAME.replace('.', '/') + ".class")
                ? new ByteArrayInputStream(bytecode)
                : super.getResourceAsStream(name);
    }
}
