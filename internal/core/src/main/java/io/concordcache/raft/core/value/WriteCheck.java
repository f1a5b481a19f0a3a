package io.concordcache.raft.core.value;

/**
 * The part of a {@link io.concordcache.raft.core.SoftLockCommand.SoftLock} that asks whether a key may have been written. It fails exactly if a
 * {@link io.concordcache.raft.core.LoadCommand.PutFromLoad} would be refused just before the command, disregarding the keys that the same lock
 * already holds. It changes nothing.
 *
 * @param isPrefix whether to check all keys that start with the slot's key
 * @param since the {@link io.concordcache.raft.core.LoadCommand.PutFromLoad#began()} of that load
 */
public record WriteCheck(Slot slot, boolean isPrefix, long since) {}
