package io.concordcache.spring.overhead;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.overhead.Cost;
import io.concordcache.hibernate.overhead.CostTable;
import io.concordcache.spring.Boot;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares ordinary work with Spring's transactions, JPA and cache annotations with the {@link CostTable}. */
@Tag("slow")
class SpringCostTest {
    @Test
    void noCostHasRisen() throws Exception {
        List<Cost> costs = CostTable.measure(
                SpringCostProgram.class, Boot.is4() ? Cost::exceeds : (cost, row) -> cost.walks() > row.walks());
        if (Boot.is4()) {
            CostTable.check(costs);
        }
        // Other versions of Spring and Hibernate allocate differently.
        assertThat(costs)
                .isNotEmpty()
                .allSatisfy(cost -> assertThat(cost.walks())
                        .isLessThanOrEqualTo(
                                CostTable.row(cost.setup(), cost.operation()).walks()));
    }
}
