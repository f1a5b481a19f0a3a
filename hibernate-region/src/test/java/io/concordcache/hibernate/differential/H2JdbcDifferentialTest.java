package io.concordcache.hibernate.differential;

import io.concordcache.raft.fuzz.Rotation;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class H2JdbcDifferentialTest extends JdbcDifferentialContract {
    @Override
    Supplier<String> startDatabase() {
        return () -> "jdbc:h2:mem:" + UUID.randomUUID();
    }

    /** The long tier takes all. */
    @Override
    Stream<Model> models() {
        return System.getProperty("differential.rounds") != null
                ? super.models()
                : Rotation.share(super.models().toList(), 0, 13).stream();
    }
}
