package io.concordcache.hibernate.mapping;

import java.util.Collections;
import java.util.Map;
import java.util.Set;

/**
 * A foreign key's delete or update rule: the database answers one change with another.
 *
 * @param link the referenced column for each column of the foreign key, if the rule deletes rows or sets them to null on a delete; otherwise empty
 */
public record Cascade(TableChange cause, TableChange effect, Map<String, String> link) {
    public boolean isCausedBy(TableChange change) {
        Set<String> referenced = cause.columns();
        Set<String> written = change.columns();
        return change.type() == cause.type()
                && change.table().equals(cause.table())
                && (referenced == null || written == null || !Collections.disjoint(referenced, written));
    }
}
