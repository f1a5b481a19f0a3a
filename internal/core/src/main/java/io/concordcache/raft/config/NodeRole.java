package io.concordcache.raft.config;

import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.settings.StoreSettings;

/** The role of a process in a deployment, which decides which settings apply. */
enum NodeRole {
    /** An application with a store of its own, and no port. */
    SINGLE_NODE("single node"),
    /** An application that is a member of a cluster. */
    MEMBER("member"),
    /** {@code concord server}: a member that runs no application. */
    SERVER("server"),
    /** An application that uses a cluster without being a member. */
    CLIENT("client");

    private final String label;

    NodeRole(String label) {
        this.label = label;
    }

    static NodeRole ofApplication(StoreSettings store) {
        if (store instanceof MemberSettings member) {
            return member.cluster() == null ? SINGLE_NODE : MEMBER;
        }
        return CLIENT;
    }

    /** Returns the name used in messages and in the manual. */
    String label() {
        return label;
    }
}
