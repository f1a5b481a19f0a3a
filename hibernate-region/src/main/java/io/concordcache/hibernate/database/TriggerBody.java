package io.concordcache.hibernate.database;

import io.concordcache.hibernate.mapping.SqlNames;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What a trigger does to the row that fires it.
 *
 * @param reachable all columns that it may change
 * @param assigned those that it evidently assigns
 */
record TriggerBody(Set<String> reachable, Set<String> assigned) {
    static final TriggerBody UNKNOWN = new TriggerBody(Set.of(DatabaseSchema.ANY_COLUMN), Set.of());

    private static final String NAME = "(\"[^\"]+\"|`[^`]+`|[\\p{L}\\p{N}_$]+)";
    private static final Pattern FIELD = Pattern.compile("(?i)\\bnew\\." + NAME);
    private static final Pattern ASSIGNMENT =
            Pattern.compile("(?i)(?:[;,]|\\*/|--.*\\R|\\b(?:begin|then|else|loop|set))\\s*new\\." + NAME + "\\s*:?=");
    private static final Pattern RETURN_NEW = Pattern.compile("(?i)\\breturn\\s+new\\s*;");
    private static final Pattern WHOLE_ROW = Pattern.compile("(?i)\\b(?:new|return)\\b");

    private static final Pattern INERT =
            Pattern.compile("(?s)'[^'\\\\]*'|--[^\\n]*|/\\*.*?\\*/|\\binsert\\s+into\\s+[^\\s(]+");
    private static final Pattern WRITE = Pattern.compile("\\b(?:update|merge|delete|truncate|execute|call)\\b|[\\\\$]");
    private static final Pattern CALL = Pattern.compile(NAME + "\\s*\\(");
    private static final Pattern HARMLESS_CALL = Pattern.compile(
            "values|if|elsif|and|or|not|in|exists|row|cast|coalesce|nullif|now|clock_timestamp|nextval"
                    + "|current_setting|txid_current|gen_random_uuid|to_jsonb?|row_to_json|jsonb?_build_object|hstore|pg_notify");

    /**
     * Examines a trigger that runs before a row is written, and so can change it only through {@code NEW} or its result.
     *
     * @param source in PL/pgSQL or MySQL's language; null if it is not available
     */
    static TriggerBody of(@Nullable String source) {
        if (source == null) {
            return UNKNOWN;
        }
        String rest = RETURN_NEW.matcher(FIELD.matcher(source).replaceAll("?")).replaceAll(";");
        return new TriggerBody(
                WHOLE_ROW.matcher(rest).find() ? UNKNOWN.reachable : columns(FIELD, source),
                columns(ASSIGNMENT, source));
    }

    /** Examines another trigger, which leaves the row alone if it only inserts rows, as an audit trail does. */
    static TriggerBody ofOther(@Nullable String source) {
        String code = source == null
                ? null
                : INERT.matcher(source.toLowerCase(Locale.ROOT)).replaceAll(" , ");
        return code == null
                        || WRITE.matcher(code).find()
                        || !CALL.matcher(code)
                                .results()
                                .allMatch(call ->
                                        HARMLESS_CALL.matcher(call.group(1)).matches())
                ? UNKNOWN
                : new TriggerBody(Set.of(), Set.of());
    }

    private static Set<String> columns(Pattern pattern, String source) {
        return pattern.matcher(source)
                .results()
                .map(each -> SqlNames.normalize(each.group(1)))
                .collect(Collectors.toSet());
    }
}
