package io.concordcache.hibernate.registry;

import io.concordcache.hibernate.compat.statement.MutationType;
import io.concordcache.hibernate.database.DatabaseName;
import io.concordcache.raft.core.value.Bytes;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;
import org.hibernate.cache.CacheException;

/** Encodes the registry's values: a version, and a compressed body in a defined order. A later release may append fields to a body. */
final class RegistryCodec {
    private static final int VERSION = 1;
    private static final Comparator<Profile.Interest> ORDER = Comparator.comparing(Profile.Interest::table)
            .thenComparing(each -> each.target().cacheName())
            .thenComparing(each -> each.target().key())
            .thenComparing(each -> each.type().name())
            .thenComparing(Profile.Interest::rule);

    private interface Writing {
        void to(DataOutputStream out) throws IOException;
    }

    private interface Reading<T> {
        T from(DataInputStream in) throws IOException;
    }

    private RegistryCodec() {}

    static Bytes encode(Roster roster) {
        return write(out -> {
            out.writeLong(roster.epoch());
            out.writeInt(roster.members().size());
            for (var each : new TreeMap<>(roster.members()).entrySet()) {
                writeId(out, each.getKey());
                writeId(out, each.getValue().declaration());
                out.writeLong(each.getValue().acknowledged());
            }
            out.writeInt(roster.declarations().size());
            for (var each : new TreeMap<>(roster.declarations()).entrySet()) {
                writeId(out, each.getKey());
                out.writeLong(each.getValue());
            }
        });
    }

    static Roster decodeRoster(Bytes value) {
        return read(value, in -> {
            long epoch = in.readLong();
            Map<UUID, Roster.Member> members = new HashMap<>();
            for (int left = in.readInt(); left > 0; left--) {
                members.put(readId(in), new Roster.Member(readId(in), in.readLong()));
            }
            Map<UUID, Long> declarations = new HashMap<>();
            for (int left = in.readInt(); left > 0; left--) {
                declarations.put(readId(in), in.readLong());
            }
            return new Roster(epoch, members, declarations);
        });
    }

    static Bytes encode(Declaration declaration) {
        return write(out -> {
            DatabaseName database = declaration.database();
            out.writeBoolean(database != null);
            if (database != null) {
                out.writeUTF(database.product());
                out.writeUTF(database.catalog());
                out.writeBoolean(database.reachesOthers());
            }
            List<Map.Entry<Profile.Interest, Set<String>>> interests =
                    declaration.profile().interests().entrySet().stream()
                            .sorted(Map.Entry.comparingByKey(ORDER))
                            .toList();
            out.writeInt(interests.size());
            for (var each : interests) {
                Profile.Interest interest = each.getKey();
                out.writeUTF(interest.table());
                out.writeUTF(interest.type().name());
                out.writeUTF(interest.target().cacheName());
                out.writeUTF(interest.target().role());
                out.writeInt(interest.target().key().length());
                out.write(interest.target().key().unwrap());
                out.writeUTF(interest.rule());
                out.writeInt(each.getValue().size());
                for (String column : new TreeSet<>(each.getValue())) {
                    out.writeUTF(column);
                }
            }
        });
    }

    static Declaration decodeDeclaration(Bytes value) {
        return read(value, in -> {
            DatabaseName database =
                    in.readBoolean() ? new DatabaseName(in.readUTF(), in.readUTF(), in.readBoolean()) : null;
            Map<Profile.Interest, Set<String>> interests = new HashMap<>();
            for (int left = in.readInt(); left > 0; left--) {
                Profile.Interest interest = new Profile.Interest(
                        in.readUTF(),
                        MutationType.valueOf(in.readUTF()),
                        new Target(in.readUTF(), in.readUTF(), Bytes.wrap(in.readNBytes(in.readInt()))),
                        in.readUTF());
                Set<String> columns = new HashSet<>();
                for (int more = in.readInt(); more > 0; more--) {
                    columns.add(in.readUTF());
                }
                interests.put(interest, Set.copyOf(columns));
            }
            return new Declaration(database, new Profile(interests));
        });
    }

    private static void writeId(DataOutputStream out, UUID id) throws IOException {
        out.writeLong(id.getMostSignificantBits());
        out.writeLong(id.getLeastSignificantBits());
    }

    private static UUID readId(DataInputStream in) throws IOException {
        return new UUID(in.readLong(), in.readLong());
    }

    private static Bytes write(Writing body) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.write(VERSION);
        try (DataOutputStream out = new DataOutputStream(new BufferedOutputStream(new DeflaterOutputStream(bytes)))) {
            body.to(out);
        } catch (IOException e) {
            throw new CacheException("a name in the mapping is too long for the registry of instances", e);
        }
        return Bytes.wrap(bytes.toByteArray());
    }

    private static <T> T read(Bytes value, Reading<T> body) {
        ByteArrayInputStream bytes = new ByteArrayInputStream(value.unwrap());
        int version = bytes.read();
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(new InflaterInputStream(bytes)))) {
            if (version != VERSION) {
                throw new IOException("unknown version " + version);
            }
            return body.from(in);
        } catch (IOException | IllegalArgumentException e) {
            throw new CacheException("an entry cannot be read; clear this cache to rebuild it: " + e.getMessage(), e);
        }
    }
}
