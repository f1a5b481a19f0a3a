package io.concordcache.hibernate.database;

import io.concordcache.hibernate.compat.statement.MutationType;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.mapping.TableChange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Collects the source of triggers and routines, and finds the tables that each trigger evidently writes. Serves one reading. */
final class TriggerSources {
    private static final String NAME = "(?:\"[^\"]+\"|`[^`]+`|[\\p{L}\\p{N}_$]+)";
    private static final Pattern COMMENT = Pattern.compile("(?s)('[^']*')|--[^\\n]*|/\\*.*?\\*/");
    private static final Pattern MYSQL_COMMENT =
            Pattern.compile("(?s)('(?:[^'\\\\]++|\\\\.)*+'|`[^`]*`|\"[^\"]*\")|(?:--|#)[^\\n]*|/\\*.*?\\*/");
    private static final Pattern LITERAL = Pattern.compile("'[^']*'");
    private static final Pattern DYNAMIC_SQL = Pattern.compile("\\bexecute\\b");
    private static final String TABLE = "(?:(?<schema>" + NAME + ")\\.)?(?<table>" + NAME + ")";
    private static final String OPTIONS = "(?: (?:low_priority|high_priority|delayed|ignore))*+";
    private static final Pattern WRITE = Pattern.compile(
            "\\b((?:insert|replace)" + OPTIONS + "(?: into)?+|merge into|delete(?: \\S+)? from|truncate(?: table)?"
                    + "|refresh materialized view(?: concurrently)?) (?:only )?" + TABLE);
    private static final Pattern UPDATE =
            Pattern.compile("\\b(?<!\\b(?:for|key|do) )update" + OPTIONS + " (?:only )?(?=([^;]*))");
    private static final Pattern SET = Pattern.compile("\\bset\\b");

    /** A table before the {@code set} of an update, where MySQL allows several. */
    private static final Pattern UPDATED = Pattern.compile(
            "(?:^|,|(?:\\b|_)join\\b) ?" + TABLE + "(?: (?:as )?(?!(?:straight_)?join\\b)(?<alias>" + NAME + "))?");

    private static final Pattern ASSIGNMENT =
            Pattern.compile("(?:^|,) ?(?:(?:" + NAME + "\\.)?(" + NAME + ")\\.)?" + NAME + " ?:?=");
    private static final Pattern UPSERT = Pattern.compile("[^;]*\\b(?:do|duplicate key) update\\b");
    private static final Pattern CALL = Pattern.compile("\\b(?:call (?:\\S+\\.)?([\\w$]+)|([\\w$]+)[\"`]? ?\\()");

    private record Source(String name, String table, String code) {}

    private final List<Source> triggers = new ArrayList<>();
    private final Map<String, List<String>> routines = new HashMap<>();

    private final Pattern comment;

    private TriggerSources(Pattern comment) {
        this.comment = comment;
    }

    static TriggerSources ofPostgresql() {
        return new TriggerSources(COMMENT);
    }

    static TriggerSources ofMysql() {
        return new TriggerSources(MYSQL_COMMENT);
    }

    /** @param source null if it is hidden */
    void addTrigger(String name, String table, @Nullable String source) {
        if (source != null) {
            triggers.add(new Source(name, SqlNames.normalize(table), source));
        }
    }

    /** @param source null if it is hidden */
    void addRoutine(String name, @Nullable String source) {
        if (source != null) {
            routines.computeIfAbsent(SqlNames.normalize(name), first -> new ArrayList<>())
                    .add(source);
        }
    }

    boolean hasTriggers() {
        return !triggers.isEmpty();
    }

    /** @param schemas those of the application's tables. An audit trail often has tables of the same names in another */
    Set<Trigger> examine(Set<String> schemas) {
        Set<String> own = schemas.stream().map(SqlNames::normalize).collect(Collectors.toSet());
        Set<Trigger> found = new HashSet<>();
        for (Source each : triggers) {
            Set<TableChange> writes = new HashSet<>();
            collect(each.code, own, new HashSet<>(), writes);
            writes.removeIf(write -> write.table().equals(each.table));
            if (!writes.isEmpty()) {
                found.add(new Trigger(each.name, each.table, writes));
            }
        }
        return found;
    }

    private void collect(String source, Set<String> schemas, Set<String> called, Set<TableChange> writes) {
        String code = codeOf(source);
        for (Matcher write = WRITE.matcher(code); write.find(); ) {
            add(write, typeOf(write.group(1), code.substring(write.end())), schemas, writes);
        }
        for (Matcher update = UPDATE.matcher(code); update.find(); ) {
            collectUpdate(update.group(1), schemas, writes);
        }
        for (Matcher call = CALL.matcher(code); call.find(); ) {
            String name = call.group(call.group(1) == null ? 2 : 1);
            if (called.add(name)) {
                routines.getOrDefault(name, List.of()).forEach(routine -> collect(routine, schemas, called, writes));
            }
        }
    }

    /** Adds the tables whose columns an update sets. A column without a qualifier may be in any of them. */
    private static void collectUpdate(String statement, Set<String> schemas, Set<TableChange> writes) {
        String[] clauses = SET.split(SqlNames.topLevel(statement), 2);
        Set<String> qualifiers = ASSIGNMENT
                .matcher(clauses.length > 1 ? clauses[1] : "")
                .results()
                .map(each -> SqlNames.normalize(Objects.toString(each.group(1), "")))
                .collect(Collectors.toSet());
        boolean setsAny = qualifiers.isEmpty()
                || qualifiers.contains("")
                || UPDATED.matcher(clauses[0]).results().count() == 1;
        for (Matcher table = UPDATED.matcher(clauses[0]); table.find(); ) {
            if (setsAny
                    || qualifiers.contains(SqlNames.normalize(table.group("table")))
                    || qualifiers.contains(SqlNames.normalize(Objects.toString(table.group("alias"), "")))) {
                add(table, MutationType.UPDATE, schemas, writes);
            }
        }
    }

    private static void add(Matcher match, MutationType type, Set<String> schemas, Set<TableChange> writes) {
        String schema = match.group("schema");
        if (schema == null || schemas.contains(SqlNames.normalize(schema))) {
            writes.add(new TableChange(SqlNames.normalize(match.group("table")), type, null));
        }
    }

    /** Keeps string literals only where they may be run. */
    private String codeOf(String source) {
        String code = comment.matcher(source.toLowerCase(Locale.ROOT))
                .replaceAll(match -> match.group(1) == null ? " " : "$1");
        String plain = LITERAL.matcher(code).replaceAll("''");
        return (DYNAMIC_SQL.matcher(plain).find() ? code : plain).replaceAll("\\s+", " ");
    }

    private static MutationType typeOf(String keywords, String rest) {
        if (keywords.startsWith("insert") && !UPSERT.matcher(rest).lookingAt()) {
            return MutationType.INSERT;
        }
        return keywords.startsWith("delete") ? MutationType.DELETE : MutationType.UPDATE;
    }
}
