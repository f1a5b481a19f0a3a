package io.concordcache.raft.ratis.statemachine;

import io.concordcache.raft.ratis.log.MemberLog;
import io.concordcache.raft.ratis.replication.CommitIndexAdvancer;

/** The parts of a state machine that exist only once its Ratis server has started. */
record ServerComponents(RatisInternals internals, MemberLog log, LogApplier applier, CommitIndexAdvancer advancer) {}
