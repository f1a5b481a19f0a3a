package io.concordcache.spring.contract;

/** The reference: shows that the suite asks for what Spring does. */
class CaffeineBehaviourTest extends BehaviourSuite {
    @Override
    Subject start() {
        return Subject.caffeine();
    }
}
