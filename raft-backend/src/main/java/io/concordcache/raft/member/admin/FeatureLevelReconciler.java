package io.concordcache.raft.member.admin;

import io.concordcache.raft.commit.StoreThreads;
import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.membership.FeatureLevelPolicy;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntConsumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Raises the feature level: to the one that this member needs before it serves, and then to the one in its settings. */
public final class FeatureLevelReconciler {
    private static final Logger LOG = LoggerFactory.getLogger(FeatureLevelReconciler.class);

    public static final long INTERVAL_MILLIS = 2_000;

    /** How long a new store waits for the responses of all its members, which may still be opening their logs. */
    private static final long START_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final int setting;
    private final IntSupplier level;
    private final IntConsumer request;
    private final Supplier<Map<String, String>> releases;
    private final AtomicBoolean isRequesting = new AtomicBoolean();
    private volatile String logged = "";

    /** When this member first requested the newest level for a new store; null if it never has, or a member lacks that level. */
    private volatile @Nullable Long newSince;

    /**
     * @param setting as {@link MemberSettings#featureLevel}
     * @param request makes the leader raise the level; blocks
     * @param releases brings this member up to date, and returns the releases of the members that respond, by id; blocks
     */
    public FeatureLevelReconciler(
            int setting, IntSupplier level, IntConsumer request, Supplier<Map<String, String>> releases) {
        this.setting = setting;
        this.level = level;
        this.request = request;
        this.releases = releases;
    }

    /** Returns whether this member has applied a level at which it may serve. */
    public boolean mayServe() {
        return level.getAsInt() >= FeatureLevel.MINIMUM;
    }

    /**
     * Asks the leader for a level at which this member may serve. Blocks.
     *
     * @param isNew whether this process has just created the store
     * @return why the level was not raised; null if it was, though this member may not have applied that yet
     */
    public @Nullable String raiseForStart(boolean isNew) {
        try {
            Map<String, String> running = isNew ? Map.of() : releases.get();
            if (mayServe()) {
                return null;
            }
            String refusal = FeatureLevelPolicy.rollingUpgradeRefusal(level.getAsInt(), running);
            if (refusal == null) {
                if (isNew && setting == MemberSettings.AUTO_LEVEL) {
                    raiseNewStore();
                } else {
                    request.accept(FeatureLevel.MINIMUM);
                }
            }
            return refusal;
        } catch (StoreException e) {
            return "the feature level cannot be raised to " + FeatureLevel.MINIMUM + ": " + e.getMessage();
        }
    }

    /** Settles for the minimum while a member is absent, and for good beside a member of the previous release. */
    private void raiseNewStore() {
        long since = Objects.requireNonNullElseGet(newSince, System::nanoTime);
        newSince = since;
        try {
            requestWanted();
        } catch (StoreException e) {
            if (newSince != null && System.nanoTime() - since < START_NANOS) {
                throw e;
            }
            request.accept(FeatureLevel.MINIMUM);
        }
    }

    private int wanted() {
        return newSince != null ? FeatureLevel.LATEST : Math.max(setting, FeatureLevel.MINIMUM);
    }

    private void requestWanted() {
        try {
            request.accept(wanted());
        } catch (RequestRejectedException e) {
            newSince = null; // or the upgrade of that member would rule out a rollback
            throw e;
        }
    }

    /**
     * Requests a missing level: the minimum, for which a member with the setting {@code join} has not waited, that in the settings, or the newest
     * for a new store. Does not block.
     */
    public void reconcile() {
        if (level.getAsInt() < wanted() && isRequesting.compareAndSet(false, true)) {
            StoreThreads.daemon("concord-feature-level")
                    .newThread(this::requestMissingLevel)
                    .start();
        }
    }

    private void requestMissingLevel() {
        try {
            if (mayServe()) {
                requestWanted();
                return;
            }
            String obstacle = raiseForStart(false);
            if (obstacle != null && !obstacle.equals(logged)) {
                LOG.warn("This member cannot serve all calls: {}", obstacle);
                logged = obstacle;
            }
        } catch (StoreException e) {
            LOG.debug("The feature level cannot be raised yet", e);
        } finally {
            isRequesting.set(false);
        }
    }
}
