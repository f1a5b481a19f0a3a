package io.concordcache.hibernate.mapping;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.hibernate.boot.Metadata;
import org.hibernate.mapping.PersistentClass;

/** Finds cached SQL fragments whose result changes without a write. */
public final class VolatileSqlCheck {
    private static final Pattern VOLATILE = Pattern.compile(
            "(?i)\\b(?:current_(?:date|time|timestamp|user|setting)|localtime|localtimestamp|sysdate|systimestamp|session_user|sys_context"
                    + "|(?:now|curdate|getdate|getutcdate|sysdatetime|utc_timestamp|clock_timestamp|age|rand|random)(?=\\s*\\())\\b");

    private VolatileSqlCheck() {}

    public static boolean isVolatile(String sql) {
        return VOLATILE.matcher(sql).find();
    }

    static List<String> warnings(Metadata metadata, Set<Role> cached) {
        Map<String, String> fragments = new TreeMap<>();
        Bindings.roots(metadata)
                .filter(root -> cached.contains(new Role(Role.Kind.ENTITY, root.getEntityName())))
                .forEach(root -> {
                    fragments.put(root.getEntityName(), Bindings.restrictions(root) + " " + Bindings.subselects(root));
                    root.getSubclassPropertyClosure()
                            .forEach(each -> fragments.put(
                                    root.getEntityName() + "." + each.getName(),
                                    Bindings.expressions(Stream.of(each.getValue()))));
                });
        metadata.getCollectionBindings().stream()
                .filter(each -> cached.contains(new Role(Role.Kind.COLLECTION, each.getRole())))
                .forEach(each -> {
                    PersistentClass element = Bindings.target(metadata, each.getElement());
                    fragments.put(
                            each.getRole(),
                            String.join(
                                    " ",
                                    Bindings.restrictions(each),
                                    Bindings.ordering(each),
                                    element == null ? "" : Bindings.restrictions(element)));
                });
        return fragments.entrySet().stream()
                .flatMap(
                        each -> VOLATILE.matcher(each.getValue())
                                .results()
                                .limit(1)
                                .map(
                                        match -> each.getKey() + " is cached, but its SQL uses " + match.group()
                                                + ", which changes without a write. Compute it in Java, do not cache it, or bound its staleness with a TTL"))
                .toList();
    }
}
