package io.concordcache.spring.contract;

import java.io.IOException;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class MemberBehaviourTest extends BehaviourSuite {
    private final Cluster cluster = new Cluster(3);

    MemberBehaviourTest() throws IOException {}

    @Override
    Subject start() {
        return Subject.concord(cluster.start(1, 2).asMember());
    }

    @Override
    void stop() throws IOException {
        cluster.close();
    }
}
