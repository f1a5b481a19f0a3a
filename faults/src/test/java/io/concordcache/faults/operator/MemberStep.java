package io.concordcache.faults.operator;

import io.concordcache.raft.store.Member;
import java.util.List;
import java.util.Locale;

/**
 * One command, signal or file operation on one member.
 *
 * @param seeds the value of {@code --members} for a start; otherwise empty
 */
record MemberStep(Verb verb, Member member, List<Member> seeds) {
    enum Verb {
        START,
        /** A start with {@code --join}. */
        JOIN,
        /** SIGTERM, without waiting for the exit. */
        TERMINATE,
        /** SIGTERM, and waits for the exit. */
        STOP,
        KILL,
        PAUSE,
        RESUME,
        /** Deletes the data directory. */
        WIPE,
        /** {@code concord members add}. */
        ADD,
        /** {@code concord members remove}. */
        REMOVE,
        /** The member never starts again. */
        RETIRE
    }

    MemberStep(Verb verb, Member member) {
        this(verb, member, List.of());
    }

    @Override
    public String toString() {
        return verb.name().toLowerCase(Locale.ROOT) + " "
                + (seeds.isEmpty()
                        ? member.name()
                        : brief(member) + " "
                                + seeds.stream().map(MemberStep::brief).toList());
    }

    private static String brief(Member member) {
        return member.name() + ":" + member.port();
    }
}
