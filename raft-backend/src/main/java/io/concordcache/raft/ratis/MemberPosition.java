package io.concordcache.raft.ratis;

/** A member's log position: the index of its last entry, and of its newest configuration. */
public record MemberPosition(long lastIndex, long configurationIndex) {}
