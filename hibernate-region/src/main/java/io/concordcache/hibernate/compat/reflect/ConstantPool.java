package io.concordcache.hibernate.compat.reflect;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** Reads and renames the symbolic references of a class file (JVM specification, section 4.4). */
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

    /** Returns a copy of a class file with other names, descriptors and string constants. */
    static byte[] replaceTexts(byte[] classFile, UnaryOperator<String> replacement) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(classFile));
        ByteArrayOutputStream copy = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(copy);
        out.writeLong(in.readLong()); // magic number and version
        int count = in.readUnsignedShort();
        out.writeShort(count);
        for (int i = 1; i < count; i++) {
            int tag = in.readUnsignedByte();
            out.writeByte(tag);
            switch (tag) {
                case UTF8 -> out.writeUTF(replacement.apply(in.readUTF()));
                case CLASS, 8, 16, 19, 20 -> out.write(in.readNBytes(2));
                case 15 -> out.write(in.readNBytes(3));
                case 5, 6 -> {
                    out.write(in.readNBytes(8));
                    i++;
                }
                default -> out.write(in.readNBytes(4));
            }
        }
        out.write(in.readAllBytes());
        return copy.toByteArray();
    }
}
