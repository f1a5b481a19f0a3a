package io.concordcache.faults.transactions;

import io.concordcache.faults.transactions.Call.Read;
import io.concordcache.faults.transactions.PriceTable.State;
import io.concordcache.faults.transactions.Step.Point;
import io.concordcache.faults.transactions.Step.Result;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The calls on a few new rows, and their check. A call may return only its own write, or a state that was committed while it ran; it may
 * have a version conflict only if there were several such states.
 */
final class Round {
    /** A call that has not ended. */
    static final class Running {
        private final int application;
        private final Call call;
        private final Set<State> committed = new HashSet<>();
        private Point point;
        private boolean mayHoldRowLock;
        private boolean hasCommitted;

        private Running(int application, Call call) {
            this.application = application;
            this.call = call;
        }

        boolean isAt(Point other) {
            return point == other;
        }

        boolean hasEnded() {
            return point != null && point.isEnd();
        }

        /** Whether it is paused at this point after its write; its reads may have had commits of their own. */
        boolean hasWrittenAndIsAt(Point other) {
            return isAt(other) && (mayHoldRowLock || hasCommitted);
        }

        private boolean isAboutToWrite() {
            return call.writes() && isAt(Point.READ);
        }

        private boolean waitsFor(Running other) {
            boolean sharesLoad = call.read() == Read.SYNC && other.call.read() == Read.SYNC && other.isAt(Point.LOADED);
            return !equals(other)
                    && call.row() == other.call.row()
                    && (sharesLoad || (isAboutToWrite() && other.mayHoldRowLock));
        }
    }

    private final String name;
    private final Deployment deployment;
    private final PriceTable table;
    private final Findings findings;
    private final List<Running> running = new ArrayList<>();
    private final List<String> steps = new ArrayList<>();
    private boolean isAfterKill;
    private boolean hasFailed;
    private int calls;

    Round(String name, Deployment deployment, PriceTable table, Findings findings) {
        this.name = name;
        this.deployment = deployment;
        this.table = table;
        this.findings = findings;
    }

    int nextCallId() {
        return ++calls;
    }

    /** Adds a call, which begins with its first step. */
    Running add(int application, Call call) {
        Running added = new Running(application, call);
        running.add(added);
        return added;
    }

    /** The calls whose next step waits for no paused call. Empty only if all have ended. */
    List<Running> runnable() {
        return running.stream()
                .filter(each -> running.stream().noneMatch(each::waitsFor))
                .toList();
    }

    /** Runs a call to its end, and returns its last step. */
    Step finish(Running current) throws SQLException {
        Step last;
        do {
            last = step(current);
        } while (!current.hasEnded());
        return last;
    }

    Step step(Running current) throws SQLException {
        Call call = current.call;
        String label = "application " + current.application + ", call " + call.id()
                + (current.point == null ? " (" + call + ")" : "");
        current.mayHoldRowLock |= current.isAboutToWrite();
        Step step = deployment
                .step(current.application, call)
                .orElseThrow(() -> new AssertionError(findings.describe(name + ": no answer from " + label, steps)));
        current.point = step.point();
        current.mayHoldRowLock &= !current.isAt(Point.AFTER_COMMIT);

        State state = table.read(call.row());
        steps.add(label + ": " + step.results() + " " + step.point() + "; database " + state.amount() + " v"
                + state.version());
        current.hasCommitted |= state.amount() == call.id();
        running.stream()
                .filter(each -> each.point != null && each.call.row() == call.row())
                .forEach(each -> each.committed.add(state));
        for (Result result : step.results()) {
            findings.count(call.read(), result);
            if (!isPossible(current, result)) {
                fail(isAfterKill ? Findings.Kind.WRONG_READ_AFTER_KILL : Findings.Kind.WRONG_READ);
            }
        }
        if (current.hasEnded()) {
            running.remove(current);
            if (!hasPossibleOutcome(current)) {
                fail(Findings.Kind.WRONG_OUTCOME);
            }
        }
        return step;
    }

    private static boolean isPossible(Running reader, Result result) {
        boolean isOwn = result.amount() == reader.call.id();
        boolean wasCommitted = reader.committed.stream()
                .anyMatch(state -> state.amount() == result.amount()
                        && (result.version() == null || result.version() == state.version()));
        return switch (result.expected()) {
            case COMMITTED -> wasCommitted;
            case COMMITTED_OR_OWN -> wasCommitted || isOwn;
            case OWN -> isOwn;
        };
    }

    private static boolean hasPossibleOutcome(Running ended) {
        Call call = ended.call;
        if (ended.isAt(Point.VERSION_CONFLICT)) {
            return call.writes() && !ended.hasCommitted && ended.committed.size() > 1;
        }
        boolean endedAsPlanned = switch (call.ending()) {
            case COMMIT, ROLLBACK_ONLY -> ended.isAt(Point.RETURNED);
            case METHOD_THROWS -> ended.isAt(Point.PLANNED_FAILURE);
            case CALLBACK_THROWS -> !ended.isAt(Point.UNEXPECTED_FAILURE); // JTA only logs it
        };
        return endedAsPlanned
                && ended.hasCommitted == (call.writes() && call.ending().commits());
    }

    void recordKill(int application) {
        steps.add("application " + application + " is killed");
        running.removeIf(each -> each.application == application);
        isAfterKill = true;
    }

    /** Reports the last step, unless an earlier failure may have caused it. */
    void fail(Findings.Kind kind) {
        if (!hasFailed) {
            hasFailed = true;
            findings.add(kind, name, steps);
        }
    }
}
