package io.concordcache.hibernate.sql;

import java.util.Set;
import java.util.regex.Pattern;

/** The built-in keywords, types and functions that precede a parenthesis in the supported databases. All names are in lower case. */
public final class BuiltInNames {
    private static final Set<String> KEYWORDS = setOf("""
            against all and any apply array as asymmetric between binary both by case conflict columns cube cursor default distinct div do else
            elseif elsif end escape except exists fetch filter first for from glob group grouping groups having if ilike in index intersect interval
            into is join keep key lateral leading like limit loop match materialized member minus next not of offset on only operator option or over
            overlaps partition path perform pivot placing prior query range recursive regexp return returning rlike rollup row rows select set sets
            some straight_join symmetric table then ties to top trailing union unpivot until using value values when where while window with within xor zone
            bigint bit blob bool boolean bpchar char character clob date datetime datetime2 datetimeoffset dec decfloat decimal double enum float
            float4 float8 int int2 int4 int8 integer name nchar number numeric nvarchar nvarchar2 precision raw real smallint text time timestamp
            timestamptz timetz tinyint varbinary varbit varchar varchar2 varying
            """);

    /** Their results depend only on their arguments. */
    private static final Set<String> PURE = setOf("""
            any_value approx_count_distinct avg bit_and bit_or bit_xor bool_and bool_or corr count count_big covar_pop covar_samp cume_dist dense_rank
            every first_value group_concat grouping_id lag last_value lead listagg max median min mode nth_value ntile percent_rank percentile_cont
            percentile_disc rank ratio_to_report row_number std stddev stddev_pop stddev_samp stdev stdevp string_agg sum total var var_pop var_samp variance varp
            casewhen cast choose coalesce convert decode greatest ifnull iif isnull least lnnvl nanvl nullif num_nonnulls num_nulls nvl nvl2 try_cast
            try_convert typeof
            abs acos acosh asin asinh atan atan2 atanh atn2 bit_count bitand bitnot bitor bitxor cbrt ceil ceiling conv cos cosh cot degrees exp factorial
            floor gcd lcm ln log log10 log2 lshift mod pi pow power radians remainder round rshift scale sign sin sinh sqrt square tan tanh trunc
            truncate width_bucket
            ascii bin bit_length btrim char_length character_length charindex chr concat concat_ws convert_from convert_to datalength difference elt
            encode field find_in_set format from_base64 get_bit get_byte hex hextoraw initcap insert instr is_normalized lcase left len length lengthb like_escape
            locate lower lpad ltrim mid normalize oct octet_length ord overlay parse patindex position printf quote quote_ident quote_literal
            quote_nullable rawtohex repeat replace replicate reverse right rpad rtrim similar_escape similar_to_escape soundex space split_part
            starts_with str strcmp string_split string_to_array string_to_table stringtoutf8 strpos stuff substr substrb substring substring_index
            to_base64 to_char to_hex to_nchar to_number translate trim ucase unhex unicode unistr upper utf8tostring
            aes_decrypt bin_to_uuid crc32 hash hashbytes md5 ora_hash sha sha1 sha2 sha224 sha256 sha384 sha512 standard_hash uuid_to_bin
            add_months adddate addtime convert_tz date_add date_bin date_format date_part date_sub date_trunc dateadd datediff datediff_big
            datefromparts datename datepart datetrunc day day_of_month day_of_week day_of_year dayname dayofmonth dayofweek dayofyear eomonth extract
            formatdatetime from_days from_tz from_unixtime hour isfinite iso_day_of_week iso_week iso_year julianday justify_days justify_hours
            justify_interval last_day make_date make_interval make_time make_timestamp make_timestamptz makedate maketime microsecond minute month monthname
            months_between numtodsinterval numtoyminterval parsedatetime period_add period_diff quarter sec_to_time second str_to_date subdate subtime
            switchoffset time_format time_to_sec timediff timestampadd timestampdiff timezone to_date to_days to_seconds to_timestamp
            unix_timestamp week weekday weekofyear year yearweek
            cardinality generate_series generate_subscripts openjson row_to_json system_range to_json to_jsonb trim_array unnest
            daterange int4range int8range isempty lower_inc lower_inf numrange range_agg range_merge tsrange tstzrange upper_inc upper_inf
            family host inet6_aton inet6_ntoa inet_aton inet_ntoa masklen network point polygon
            phraseto_tsquery plainto_tsquery setweight to_tsquery to_tsvector ts_headline ts_rank ts_rank_cd websearch_to_tsquery
            extractvalue xpath xpath_exists
            aes_encrypt compress export_set get_format is_ipv4 is_ipv6 is_uuid make_set natural_sort_key sformat stringdecode stringencode uncompress weight_string
            acosd asind atan2d atand cosd cotd min_scale sind tand trim_scale
            box cidr circle inet mbrcontains mbrintersects mbrwithin numnode range_intersect_agg strip tsquery tsvector
            """);

    private static final Pattern PURE_FAMILIES = Pattern.compile(
            "(?!array_sample|array_shuffle)(?:array|jsonb?|regexp|regr|st|vec)_\\w+|jsonb?|xml\\w*|(?:date|int4|int8|num|ts|tstz)multirange");

    /** They write nothing, but read the clock, the session or a sequence, or are random. */
    private static final Set<String> IMPURE = setOf("""
            array_sample array_shuffle current_database current_schema current_schemas current_setting current_timestamp database gen_random_uuid last_insert_id
            localtimestamp nextval now set_config version
            """);

    /** Without arguments, the other pure functions read the clock, as does {@code unix_timestamp()}, or are errors. */
    private static final Pattern NEEDS_NO_ARGUMENTS =
            Pattern.compile("by|cume_dist|\\w*rank|mode|over|pi|row|row_number|(?:json|make_)\\w+|as|in");

    private static final Pattern RELATIVE_TIME = Pattern.compile(
            "\\s*+(?:now|(?:\\d[\\d:.]*+\\s++)?(?:today|tomorrow|yesterday)(?:[\\s,]++(?:\\d.*|allballs))?)\\s*+",
            Pattern.CASE_INSENSITIVE);

    private BuiltInNames() {}

    private static Set<String> setOf(String names) {
        return Set.of(names.strip().split("\\s+"));
    }

    /** Returns whether a name is a keyword, a type, or a function whose result depends only on its arguments. */
    public static boolean isPure(String name, boolean hasArguments) {
        return (KEYWORDS.contains(name)
                        || PURE.contains(name)
                        || PURE_FAMILIES.matcher(name).matches())
                && (hasArguments || NEEDS_NO_ARGUMENTS.matcher(name).matches());
    }

    /** Returns whether PostgreSQL or SQLite would read the clock to convert a string to a time. */
    public static boolean isRelativeTime(String value) {
        // Each hit of a query asks this for its parameters, most of which their first character rules out.
        return !value.isEmpty()
                && (value.charAt(0) <= '9' || "nNtTyY".indexOf(value.charAt(0)) >= 0)
                && RELATIVE_TIME.matcher(value).matches();
    }

    /** Returns whether a name is built in and writes nothing. That is needed only while the catalog cannot tell. */
    public static boolean contains(String name) {
        return isPure(name, true)
                || IMPURE.contains(name)
                || name.startsWith("pg_")
                || (name.startsWith("has_") && name.endsWith("_privilege"));
    }
}
