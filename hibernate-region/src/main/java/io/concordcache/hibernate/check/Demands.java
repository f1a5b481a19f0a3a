package io.concordcache.hibernate.check;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** The work that must be done before the next hit. Thread-safe. */
final class Demands {
    /** How long one caller waits for the work. It may hold the pool's last connection itself. */
    private static final long WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** Callers wait during at most this much of each period, so that a long migration is not slowed down. */
    private static final long BUDGET_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(10);

    enum Demand {
        /** Find out whether another instance has watched the database. */
        JOIN,
        COMPARE,
        /** Read the catalog again, whatever the fingerprint says. */
        REREAD,
        CLEAR,
        /** Tell the other instances that no write of the application has caused the clear. */
        REPORT_CHANGE,
        ANNOUNCE_SCHEMA,
        ANNOUNCE_SWITCH,
        ANNOUNCE_REWRITE
    }

    private final Set<Demand> open = EnumSet.of(Demand.JOIN);
    private long periodBeganNanos = System.nanoTime();
    private long waitedNanos;
    private boolean isFailing;
    private boolean isAwake;
    private volatile boolean areMet;

    boolean areMet() {
        return areMet;
    }

    synchronized void add(Demand... demands) {
        open.addAll(List.of(demands));
        areMet = false;
        wake();
    }

    /** Returns whether nothing has been demanded since the last round began. */
    synchronized boolean isEmpty() {
        return open.isEmpty();
    }

    /** Stops hits for the rest of the round. */
    synchronized void suspend() {
        areMet = false;
    }

    /** Starts a round. The demands stay unmet until it is {@linkplain #complete complete}. */
    synchronized Set<Demand> take() {
        Set<Demand> round = EnumSet.copyOf(open);
        open.clear();
        return round;
    }

    synchronized void complete() {
        isFailing = false;
        if (open.isEmpty() && !areMet) {
            areMet = true;
            notifyAll();
        }
    }

    /** Keeps the demands of a round for the next one. Nobody waits for them meanwhile. */
    synchronized void fail(Set<Demand> round) {
        open.addAll(round);
        isFailing = true;
        notifyAll();
    }

    synchronized void wake() {
        isAwake = true;
        notifyAll();
    }

    /** Waits for a new demand, or for {@link #wake}. */
    synchronized void awaitWork(long nanos) throws InterruptedException {
        long deadline = System.nanoTime() + nanos;
        for (long left = nanos; !isAwake && left > 0; left = deadline - System.nanoTime()) {
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
        isAwake = false;
    }

    /** Waits a short time for the demands to be met, within the budget. */
    synchronized void awaitBriefly() {
        long began = System.nanoTime();
        if (began - periodBeganNanos > PERIOD_NANOS) {
            periodBeganNanos = began;
            waitedNanos = 0;
        }
        if (waitedNanos < BUDGET_NANOS && !isFailing) {
            wake();
            await(WAIT_NANOS);
            waitedNanos += System.nanoTime() - began;
        }
    }

    /** Waits until the demands are met, or an attempt has failed. */
    synchronized void await(long nanos) {
        long deadline = System.nanoTime() + nanos;
        try {
            for (long left = nanos; !areMet && !isFailing && left > 0; left = deadline - System.nanoTime()) {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
