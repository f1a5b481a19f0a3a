package io.concordcache.benchmarks.hibernate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.concordcache.hibernate.overhead.Cost;
import io.concordcache.hibernate.overhead.CostTable;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares ordinary work with Hibernate, JCache and CDI with the {@link CostTable}. */
@Tag("slow")
class CostTest {
    private static List<Cost> costs;

    @BeforeAll
    static void measure() throws Exception {
        costs = CostTable.measure(CostProgram.class, Cost::exceeds);
    }

    @Test
    void noCostHasRisen() throws IOException {
        CostTable.check(costs.stream()
                .filter(each -> !each.setup().equals(CostProgram.CANARY))
                .toList());
    }

    /** The canaries add so little to a large operation that only their count can show it. */
    @Test
    void theTableCatchesOneMoreWalkOrSerialization() throws IOException {
        Cost limit = CostTable.row("hibernate-single-node", Operation.QUERY_OF_100.name());
        assertThat(costs)
                .filteredOn(each -> each.setup().equals(CostProgram.CANARY))
                .hasSize(3)
                .allMatch(each -> each.exceeds(limit))
                .extracting(
                        each -> each.walks() - limit.walks(), each -> each.serializations() - limit.serializations())
                .containsExactly(tuple(1L, 0L), tuple(1L, 0L), tuple(0L, 1L));
    }
}
