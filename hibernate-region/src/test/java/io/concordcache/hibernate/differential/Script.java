package io.concordcache.hibernate.differential;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * One generated transaction.
 *
 * @param node which of the two caching session factories runs it
 * @param filterBound the argument of the model's filters; 0 leaves them disabled
 */
record Script(int node, String tenant, int filterBound, boolean isStateless, boolean commits, List<Step> steps) {
    static Script random(Model model, Random random) {
        double writeShare = random.nextInt(3) == 0 ? 0.7 : 0;
        return new Script(
                random.nextInt(2),
                model == Model.TENANTS ? "t" + random.nextInt(2) : null,
                model == Model.FILTERS && random.nextBoolean() ? random.nextInt(Step.VALUES) : 0,
                random.nextInt(6) == 0,
                random.nextInt(8) != 0,
                Stream.generate(() -> Step.random(model, writeShare, random))
                        .limit(1 + random.nextInt(4))
                        .toList());
    }

    Script withoutStep(int index) {
        List<Step> rest = new ArrayList<>(steps);
        rest.remove(index);
        return new Script(node, tenant, filterBound, isStateless, commits, rest);
    }

    @Override
    public String toString() {
        return "node " + node + (tenant == null ? "" : " tenant " + tenant)
                + (filterBound == 0 ? "" : " filter " + filterBound) + (isStateless ? " stateless " : " ") + steps
                + (commits ? "" : " rollback");
    }
}
