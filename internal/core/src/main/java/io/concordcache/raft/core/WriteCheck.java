package io.concordcache.raft.core;

/**
 * The part of a {@link Command.SoftLock} that asks whether a key may have been written. It fails exactly if a
 * {@link Command.PutFromLoad} would be refused just before the command, disregarding the keys that the same lock
 * already holds. It changes nothing.
 *
 * @param isPrefix whether to check all keys that start with the slot's key
 * @param since the {@link Command.PutFromLoad#began()} of that load
 */
public record WriteCheck(Slot slot, boolean isPrefix, long since) {}
