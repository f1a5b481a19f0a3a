package io.concordcache.raft.ratis.link;

import io.concordcache.raft.store.StartException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the Ratis jars on the class path with the version that Concord is built for (ADR 20). It reads their Maven metadata and
 * loads no Ratis class, so it can run before a linkage error would. Jars repackaged without that metadata pass. Thread-safe.
 */
public final class RatisVersion {
    static final String REQUIRED = "3.3.0";

    /** Not ratis-thirdparty-misc: applications may update that for security fixes of Netty and gRPC. */
    static final List<String> ARTIFACTS = List.of(
            "ratis-client",
            "ratis-common",
            "ratis-grpc",
            "ratis-metrics-api",
            "ratis-metrics-default",
            "ratis-proto",
            "ratis-server",
            "ratis-server-api");

    private static final Logger LOG = LoggerFactory.getLogger(RatisVersion.class);

    private RatisVersion() {}

    /**
     * Checks the jars, because members depend on Ratis internals.
     *
     * @throws StartException if a jar has another version; the message names it
     */
    public static void require() {
        String mismatch = mismatch();
        if (mismatch != null) {
            throw new StartException(mismatch);
        }
    }

    /** The error message for a class path that has {@code found} instead of the required version. */
    public static String mismatchMessage(String found) {
        return "Concord needs Apache Ratis " + REQUIRED + ", but the class path has " + found
                + "; import io.concordcache:concord-bom before other BOMs and remove other Ratis versions from the build";
    }

    private static @Nullable String mismatch() {
        List<String> others = new ArrayList<>();
        for (String artifact : ARTIFACTS) {
            String version = versionOf(artifact);
            if (version != null && !version.equals(REQUIRED)) {
                others.add(artifact + " " + version);
            }
        }
        return others.isEmpty() ? null : mismatchMessage(String.join(", ", others));
    }

    /** The version of the first such jar on the class path, null if unknown. */
    static @Nullable String versionOf(String artifact) {
        String resource = "/META-INF/maven/org.apache.ratis/" + artifact + "/pom.properties";
        try (InputStream in = RatisVersion.class.getResourceAsStream(resource)) {
            if (in == null) {
                return null;
            }
            Properties metadata = new Properties();
            metadata.load(in);
            return metadata.getProperty("version");
        } catch (IOException e) {
            LOG.warn("cannot read {}, so the version of {} is not checked", resource, artifact, e);
            return null;
        }
    }
}
