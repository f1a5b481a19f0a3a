package io.concordcache.raft.cluster;

import io.concordcache.raft.store.Member;
import io.concordcache.raft.tls.TestCa;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;

/** The tests of {@link SlowClientIT} with TLS, whose sockets have locks and buffers of their own. */
@Tag("long")
class SlowTlsClientIT extends SlowClientIT {
    private final TestCa authority = new TestCa("authority");

    @Override
    void prepare() throws IOException {
        super.prepare();
        for (Member member : members) {
            issueCertificate(member.id(), member.host());
        }
        for (String client : List.of(PAUSED, WRITER)) {
            issueCertificate(client);
        }
    }

    private void issueCertificate(String id, String... hosts) throws IOException {
        Path files = directory.resolve("tls-" + id);
        authority.write(files, authority.issue(id, hosts));
        cluster.options(id).properties.put(MemberMain.TLS_DIRECTORY, files);
    }
}
