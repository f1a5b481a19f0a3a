package io.concordcache.spring.contract;

import java.util.List;

class SingleNodeBehaviourTest extends BehaviourSuite {
    @Override
    Subject start() {
        return Subject.concord(List.of());
    }
}
