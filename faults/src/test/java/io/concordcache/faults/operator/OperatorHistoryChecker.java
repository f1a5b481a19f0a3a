package io.concordcache.faults.operator;

import io.concordcache.faults.operator.Violation.Invariant;
import io.concordcache.raft.history.Checker;
import io.concordcache.raft.history.Op;
import io.concordcache.raft.history.Rules;
import io.concordcache.raft.history.Verdict;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Checks that reads and writes of unique values are linearizable, except for losses that the operator has accepted. */
final class OperatorHistoryChecker {
    /** Writes from this interval may be lost at its end. */
    record Loss(long fromNanos, long untilNanos) {
        static Loss ofEverything(long untilNanos) {
            return new Loss(Long.MIN_VALUE, untilNanos);
        }

        private boolean overlaps(Op op) {
            return op.ended() > fromNanos && op.began() <= untilNanos;
        }
    }

    private OperatorHistoryChecker() {}

    /** Judges a history, with its losses in order of time. */
    static Optional<Violation> judge(List<Op> history, List<Loss> losses) {
        List<Op> ops = history;
        for (Loss loss : losses) {
            Optional<Violation> before = check(ops.stream()
                    .filter(op -> (isRead(op) ? op.ended() : op.began()) < loss.untilNanos)
                    .toList());
            if (before.isPresent()) {
                return before;
            }
            ops = without(loss, ops);
        }
        return check(ops);
    }

    /** Drops the operations of the interval, except for writes that a read outside of it has seen: those were not lost. */
    private static List<Op> without(Loss loss, List<Op> ops) {
        Set<String> seen = ops.stream()
                .filter(op -> isRead(op) && !loss.overlaps(op))
                .map(Op::found)
                .collect(Collectors.toSet());
        return ops.stream()
                .filter(op -> !loss.overlaps(op) || (!isRead(op) && seen.contains(op.value())))
                .toList();
    }

    private static boolean isRead(Op op) {
        return op.kind() == Op.Kind.GET;
    }

    private static Optional<Violation> check(List<Op> ops) {
        Verdict verdict = Checker.check(ops, Rules.STRICT);
        return verdict.isOk() ? Optional.empty() : Optional.of(new Violation(Invariant.LINEARIZABLE, verdict.why()));
    }
}
