package io.concordcache.raft.wire;

import static io.concordcache.raft.wire.FieldCodec.readList;
import static io.concordcache.raft.wire.FieldCodec.readOptional;
import static io.concordcache.raft.wire.FieldCodec.writeList;
import static io.concordcache.raft.wire.FieldCodec.writeOptional;

import io.concordcache.raft.store.admin.MemberDiagnostics;
import io.concordcache.raft.store.admin.MemberDiagnostics.Connection;
import io.concordcache.raft.store.metrics.CertificateValidity;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Encodes and decodes {@link StatusRequest.Introduction} and {@link Response.Diagnostics}. */
final class DiagnosticsCodec {
    private DiagnosticsCodec() {}

    static void writeIntroduction(ByteWriter out, StatusRequest.Introduction introduction) {
        out.writeString(introduction.client());
        out.writeString(introduction.release());
        writeCertificates(out, introduction.certificates());
    }

    static StatusRequest.Introduction readIntroduction(ByteReader in) {
        return new StatusRequest.Introduction(in.readString(), in.readString(), readCertificates(in));
    }

    static void write(ByteWriter out, Response.Diagnostics diagnostics) {
        writeList(out, List.copyOf(new TreeMap<>(diagnostics.members()).entrySet()), (to, entry) -> {
            MemberDiagnostics member = entry.getValue();
            to.writeString(entry.getKey());
            writeList(to, member.clients(), DiagnosticsCodec::writeConnection);
            to.writeVarLong(member.recentElections());
            to.writeVarLong(member.twoVoterMillis());
            writeCertificates(to, member.certificates());
        });
    }

    static Response.Diagnostics read(ByteReader in) {
        Map<String, MemberDiagnostics> members = new TreeMap<>();
        for (int left = in.readCount(); left > 0; left--) {
            members.put(
                    in.readString(),
                    new MemberDiagnostics(
                            readList(in, DiagnosticsCodec::readConnection),
                            in.readVarLong(),
                            in.readVarLong(),
                            readCertificates(in)));
        }
        return new Response.Diagnostics(members);
    }

    private static void writeConnection(ByteWriter out, Connection client) {
        writeOptional(out, client.client(), ByteWriter::writeString);
        writeOptional(out, client.address(), ByteWriter::writeString);
        writeOptional(out, client.release(), ByteWriter::writeString);
        out.writeVarLong(client.writeDelayMillis());
        writeCertificates(out, client.certificates());
    }

    private static Connection readConnection(ByteReader in) {
        return new Connection(
                readOptional(in, ByteReader::readString),
                readOptional(in, ByteReader::readString),
                readOptional(in, ByteReader::readString),
                in.readVarLong(),
                readCertificates(in));
    }

    private static void writeCertificates(ByteWriter out, List<CertificateValidity> certificates) {
        writeList(out, certificates, (to, certificate) -> {
            EnumCodec.write(to, certificate.kind());
            to.writeLong(certificate.fromMillis());
            to.writeLong(certificate.untilMillis());
        });
    }

    private static List<CertificateValidity> readCertificates(ByteReader in) {
        return readList(
                in,
                from -> new CertificateValidity(
                        EnumCodec.read(from, CertificateValidity.Kind.values(), "certificate"),
                        from.readLong(),
                        from.readLong()));
    }
}
