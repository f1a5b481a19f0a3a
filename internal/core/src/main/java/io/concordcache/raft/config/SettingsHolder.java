package io.concordcache.raft.config;

/** Shares its settings with the adapters that borrow its store, as a cache manager does with Hibernate. */
public interface SettingsHolder {
    ConcordSettings settings();
}
