package io.concordcache.raft.member.admin;

import io.concordcache.raft.commit.StoreThreads;
import io.concordcache.raft.core.FeatureLevel;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Requests the feature level in this member's settings, or the latest for a new store, and logs the disabled features.
 */
public final class FeatureLevelReconciler {
    private static final Logger LOG = LoggerFactory.getLogger(FeatureLevelReconciler.class);

    public static final long INTERVAL_MILLIS = 2_000;

    /** The other initial members of a cluster may still be opening their logs. */
    private static final long START_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final long START_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final int setting;
    private final IntSupplier level;
    private final IntConsumer request;
    private final AtomicBoolean isRequesting = new AtomicBoolean();

    private volatile int wanted = FeatureLevel.INITIAL;
    private volatile @Nullable String obstacle;
    private volatile String logged = "";

    /**
     * @param setting as {@link MemberSettings#featureLevel}
     * @param request makes the leader raise the level; blocks
     */
    public FeatureLevelReconciler(int setting, IntSupplier level, IntConsumer request) {
        this.setting = setting;
        this.level = level;
        this.request = request;
    }

    /**
     * Called before the member serves. Blocks briefly, so that the first loads of a new store are guarded.
     *
     * @param isNew whether this process has just created the store
     */
    public void start(boolean isNew) {
        wanted = setting != MemberSettings.AUTO_LEVEL ? setting : isNew ? FeatureLevel.LATEST : FeatureLevel.INITIAL;
        long began = System.nanoTime();
        boolean mayPass = request();
        while (isNew && mayPass && isBelowWanted() && System.nanoTime() - began < START_NANOS) {
            LockSupport.parkNanos(START_PAUSE_NANOS);
            mayPass = obstacle == null || request();
        }
        report();
    }

    /** Does not block. */
    public void reconcile() {
        if (isBelowWanted() && isRequesting.compareAndSet(false, true)) {
            StoreThreads.daemon("concord-feature-level")
                    .newThread(() -> {
                        try {
                            var unused = request();
                        } finally {
                            isRequesting.set(false);
                        }
                    })
                    .start();
        }
        report();
    }

    private boolean isBelowWanted() {
        return level.getAsInt() < wanted;
    }

    /** Returns false if the request was refused. */
    private boolean request() {
        try {
            if (isBelowWanted()) {
                request.accept(wanted);
            }
            obstacle = null;
            return true;
        } catch (StoreException e) {
            obstacle = e.getMessage();
            boolean isRefused = e instanceof RequestRejectedException;
            if (isRefused && setting == MemberSettings.AUTO_LEVEL) {
                // Bootstrapped with an older release, which may support the level below.
                int refused = wanted;
                wanted = refused - 1;
                return request();
            }
            return !isRefused;
        }
    }

    private void report() {
        int now = level.getAsInt();
        String why = obstacle;
        if (now < wanted && why == null) {
            return; // raised at the leader, and not yet applied here
        }
        String warning = warning(now, why);
        if (!warning.equals(logged)) {
            if (warning.isEmpty()) {
                LOG.info("The feature level is now {}", now);
            } else {
                LOG.warn("{}", warning);
            }
            logged = warning;
        }
    }

    /** Returns the warning to log; empty if there is none. */
    private String warning(int now, @Nullable String why) {
        if (setting != MemberSettings.AUTO_LEVEL && setting < now) {
            return "The setting feature-level is " + setting + ", but the level is " + now
                    + " and cannot be lowered; remove the setting";
        }
        if (now >= FeatureLevel.LATEST) {
            return "";
        }
        return "The feature level is " + now + ", so these features are disabled: "
                + String.join(", ", FeatureLevel.disabledAt(now))
                + ". "
                + (now < wanted
                        ? "It is raised as soon as possible (" + why + ")"
                        : "Once you no longer need to roll back, run 'concord upgrade finalize' or set feature-level to "
                                + FeatureLevel.LATEST);
    }
}
