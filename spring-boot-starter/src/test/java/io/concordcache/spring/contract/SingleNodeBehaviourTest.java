package io.concordcache.spring.contract;

import java.util.List;
import org.junit.jupiter.api.Tag;

@Tag("each-version")
class SingleNodeBehaviourTest extends BehaviourSuite {
    @Override
    Subject start() {
        return Subject.concord(List.of());
    }
}
