package io.concordcache.hibernate.sql;

import java.util.Set;

/** The common keywords, types and functions that precede a parenthesis, and write nothing. It is needed only while the catalog cannot tell. */
public final class BuiltInNames {
    private static final Set<String> NAMES = Set.of("""
            all and any array as between by case conflict distinct else except exists filter from group having if in intersect join key
            lateral like limit materialized not offset on or over recursive returning row select set some table then top union using value values
            when where with
            bigint binary char character datetime decimal float numeric time timestamp varbinary varchar varying
            abs array_agg avg bool_and bool_or cast ceil ceiling char_length character_length coalesce concat concat_ws convert count
            current_database current_schema current_schemas current_setting current_timestamp database date date_trunc dense_rank every extract floor
            format gen_random_uuid greatest group_concat ifnull lag last_insert_id lead least left length listagg localtimestamp locate lower
            max md5 min mod nextval now nullif position power rank replace right round row_number set_config starts_with string_agg substr
            substring sum to_char trim unnest upper version
            """.strip().split("\\s+"));

    private BuiltInNames() {}

    /** Returns whether this name, in lower case, is built in. */
    public static boolean contains(String name) {
        return NAMES.contains(name)
                || name.startsWith("pg_")
                || (name.startsWith("has_") && name.endsWith("_privilege"));
    }
}
