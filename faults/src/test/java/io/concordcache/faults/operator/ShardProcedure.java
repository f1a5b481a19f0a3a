package io.concordcache.faults.operator;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** A sequence of actions of a {@link ShardOperator}, which leads from one checkpoint to the next. */
enum ShardProcedure {
    RESIZE(ShardOperator::resize),
    REGISTER(ShardOperator::register),
    DRY_RUNS(ShardOperator::dryRuns),
    RESTART(ShardOperator::restartDuringAChange),
    NEW_ADDRESS(ShardOperator::newAddress),
    FULL_TARGET(ShardOperator::fullTarget),
    LOSE_DISKS(ShardOperator::loseDisks),
    LOSE_SHARD(ShardOperator::loseShard),
    RECOVER(ShardOperator::recoverLaggingMember),
    RESTORE_HOME(ShardOperator::restoreHome),
    RESTORE_SHARD(ShardOperator::restoreAddedShard),
    RESTORE_UNSEEN(ShardOperator::restoreWhileHomeIsDown);

    private interface Steps {
        void perform(ShardOperator operator) throws IOException, InterruptedException;
    }

    private final Steps steps;

    ShardProcedure(Steps steps) {
        this.steps = steps;
    }

    void perform(ShardOperator operator) throws IOException, InterruptedException {
        steps.perform(operator);
    }

    static ShardProcedure parse(String text) {
        return Arrays.stream(values())
                .filter(each -> each.toString().equals(text))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "unknown procedure " + text + "; expected one of " + List.of(values())));
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
