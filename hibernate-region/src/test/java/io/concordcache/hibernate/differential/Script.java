package io.concordcache.hibernate.differential;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * One generated transaction.
 *
 * @param node which of the two caching session factories runs it, or {@link #OUTSIDE}
 * @param filterBound the argument of the model's filters; 0 leaves them disabled
 * @param sql runs in place of the steps, or null
 * @param jdbc runs together with the steps, or null
 */
record Script(
        int node,
        String tenant,
        int filterBound,
        boolean isStateless,
        boolean commits,
        List<Step> steps,
        PlainSql sql,
        JdbcWrites jdbc) {
    Script(
            int node,
            String tenant,
            int filterBound,
            boolean isStateless,
            boolean commits,
            List<Step> steps,
            PlainSql sql) {
        this(node, tenant, filterBound, isStateless, commits, steps, sql, null);
    }

    /** Another application on the same database, without a cache. */
    static final int OUTSIDE = 2;

    static Script random(Model model, Random random) {
        double writeShare = random.nextInt(3) == 0 ? 0.7 : 0;
        return new Script(
                random.nextInt(2),
                model == Model.TENANTS ? "t" + random.nextInt(2) : null,
                model.hasFilters() && random.nextBoolean() ? random.nextInt(Step.VALUES) : 0,
                random.nextInt(6) == 0,
                random.nextInt(8) != 0,
                Stream.generate(() -> Step.random(model, writeShare, random))
                        .limit(1 + random.nextInt(4))
                        .toList(),
                null);
    }

    /** Returns a transaction that commits, in an ordinary session of the first node. */
    static Script of(Model model, List<Step> steps) {
        return new Script(0, model == Model.TENANTS ? "t0" : null, 0, false, true, steps, null);
    }

    Script on(int otherNode) {
        return new Script(otherNode, tenant, filterBound, isStateless, commits, steps, sql, jdbc);
    }

    boolean writes() {
        return steps.stream().anyMatch(step -> !step.operation().isRead());
    }

    /** Returns this script, or at times a write that the cache does not see. */
    Script orOutsideWrite(Random random) {
        if (random.nextInt(14) == 0) {
            return new Script(OUTSIDE, tenant, 0, false, true, List.of(), PlainSql.random(random));
        }
        boolean isOutside = writes() && random.nextBoolean();
        return new Script(isOutside ? OUTSIDE : node, tenant, filterBound, isStateless, commits, steps, null);
    }

    Script withoutStep(int index) {
        List<Step> rest = new ArrayList<>(steps);
        rest.remove(index);
        return new Script(node, tenant, filterBound, isStateless, commits, rest, sql, jdbc);
    }

    @Override
    public String toString() {
        if (sql != null) {
            return sql.toString();
        }
        return "node " + node + (tenant == null ? "" : " tenant " + tenant)
                + (filterBound == 0 ? "" : " filter " + filterBound) + (isStateless ? " stateless " : " ") + steps
                + (commits ? "" : " rollback") + (jdbc == null ? "" : " " + jdbc);
    }
}
