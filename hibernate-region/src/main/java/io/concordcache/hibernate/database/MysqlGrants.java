package io.concordcache.hibernate.database;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Tells where the user has the {@code TRIGGER} privilege. Unlike {@code information_schema}, {@code SHOW GRANTS} includes the active roles. */
final class MysqlGrants {
    private static final String NAME = "(`[^`]+`|\"[^\"]+\"|[^\\s.]+)";
    private static final Pattern LINE = Pattern.compile(
            "(GRANT|REVOKE) (?:.*, )?(?:TRIGGER|ALL PRIVILEGES)(?:, .*)? ON " + NAME + "\\." + NAME + " (?:TO|FROM) ");
    private static final Pattern CHARACTER = Pattern.compile("\\\\?(.)");

    private record Scope(Pattern database, String table) {}

    private final List<Scope> granted = new ArrayList<>();
    private final List<Scope> revoked = new ArrayList<>();

    /** Adds a row of {@code SHOW GRANTS}. */
    void add(String line) {
        Matcher parts = LINE.matcher(line);
        if (parts.lookingAt()) {
            String database = CHARACTER
                    .matcher(unquote(parts.group(2)))
                    .results()
                    .map(each -> switch (each.group()) {
                        case "*", "%" -> ".*";
                        case "_" -> ".";
                        default -> Pattern.quote(each.group(1));
                    })
                    .collect(Collectors.joining());
            (parts.group(1).equals("GRANT") ? granted : revoked)
                    .add(new Scope(Pattern.compile(database), unquote(parts.group(3))));
        }
    }

    boolean showsTriggers(String database, String table) {
        Predicate<Scope> covers = scope -> (scope.table.equals("*") || scope.table.equals(table))
                && scope.database.matcher(database).matches();
        return granted.stream().anyMatch(covers) && revoked.stream().noneMatch(covers);
    }

    private static String unquote(String name) {
        return name.replaceAll("[`\"]", "");
    }
}
