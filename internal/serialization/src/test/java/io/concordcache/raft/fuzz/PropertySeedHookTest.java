package io.concordcache.raft.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import net.jqwik.api.Property;
import net.jqwik.api.lifecycle.AddLifecycleHook;
import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;

class PropertySeedHookTest {
    /** Only a hook can see the seed that jqwik used. */
    static final class SeedAssertion implements AroundPropertyHook {
        @Override
        public PropertyExecutionResult aroundProperty(PropertyLifecycleContext context, PropertyExecutor property) {
            PropertyExecutionResult result = property.execute();
            assertThat(result.seed()).hasValue(Long.toString(Seeds.of("aPropertyTakesTheSeedOfTheRun".hashCode())));
            return result;
        }
    }

    @Property(tries = 1)
    @AddLifecycleHook(SeedAssertion.class)
    void aPropertyTakesTheSeedOfTheRun() {}
}
