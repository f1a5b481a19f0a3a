package io.concordcache.hibernate.mapping;

/** A foreign key with a delete rule: deleting from the parent table causes the change. */
public record Cascade(String parent, TableChange effect) {}
