package io.concordcache.hibernate.compat.reflect;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Reads the symbolic references of a class file (JVM specification, section 4.4). */
final class ConstantPool {
    private static final int UTF8 = 1;
    private static final int CLASS = 7;
    private static final int FIELD = 9;
    private static final int INTERFACE_METHOD = 11;

    /** A member in the JVM's notation, or a class if the name is empty. */
    record Reference(String owner, String name, String descriptor) {}

    private ConstantPool() {}

    static List<Reference> references(byte[] classFile) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(classFile));
        in.skipNBytes(8); // magic number and version
        int count = in.readUnsignedShort();
        int[] tags = new int[count];
        int[] first = new int[count];
        int[] second = new int[count];
        String[] texts = new String[count];
        for (int i = 1; i < count; i++) {
            tags[i] = in.readUnsignedByte();
            switch (tags[i]) {
                case UTF8 -> texts[i] = in.readUTF();
                case CLASS, 8, 16, 19, 20 ->
                    first[i] = in.readUnsignedShort(); // or string, method type, module, package
                case 15 -> in.skipNBytes(3); // method handle
                case 5, 6 -> { // a long or double takes two entries
                    in.skipNBytes(8);
                    i++;
                }
                default -> {
                    first[i] = in.readUnsignedShort();
                    second[i] = in.readUnsignedShort();
                }
            }
        }
        List<Reference> references = new ArrayList<>();
        for (int i = 1; i < count; i++) {
            if (tags[i] == CLASS) {
                references.add(new Reference(texts[first[i]], "", ""));
            } else if (tags[i] >= FIELD && tags[i] <= INTERFACE_METHOD) {
                int nameAndType = second[i];
                references.add(
                        new Reference(texts[first[first[i]]], texts[first[nameAndType]], texts[second[nameAndType]]));
            }
        }
        return references;
    }
}
