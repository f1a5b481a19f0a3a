package io.concordcache.raft.shard.move;

/** The canaries: each rule of the move protocol that the simulation can break, by tampering with a message or a shard's state. */
enum BrokenRule {
    NONE,
    FREEZE_REFUSES_WRITES,
    FENCE_REFUSES_OLD_EPOCHS,
    FENCE_THAWS,

    RELEASE_ONLY_WHILE_FROZEN,
    ACTIVATE_AFTER_ACKNOWLEDGED_RELEASE,
    RECOVERY_REPEATS_RELEASE,
    TARGET_CLOCK_PASSES_RELEASE,
    CLEAR_THAWS,
    ACTIVATION_REFUSES_LOADS,
    LOCKS_MOVE,
    RESTART_SUSPENDS,
    ALL_SHARDS_CONFIRM,
    NEWER_COPY_WINS,
    HOME_LEARNS_FROM_COPIES,
    FORGOTTEN_CACHES_RETURN,
    SHARDS_ANNOUNCE
}
