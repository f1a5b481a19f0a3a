package io.concordcache.hibernate.database;

import io.concordcache.hibernate.mapping.Collation;
import io.concordcache.hibernate.mapping.ColumnType;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Translates the column types of MySQL and MariaDB. */
final class MysqlTypes {
    /** The collations without the rules of a language, and the old default. Others equate letters such as I and J, or sequences of letters. */
    private static final Pattern USUAL_COLLATION = Pattern.compile(
            "(utf8(mb[34])?|latin1|ascii)_(general|unicode|unicode_520|0900|uca1400)(_nopad)?(_a[is])?_c[is]|latin1_swedish(_nopad)?_ci");

    private MysqlTypes() {}

    /**
     * Returns the type in a row of {@code information_schema.columns}.
     *
     * @param timeDigits how many fractional digits of a second the driver sends
     */
    static ColumnType of(ResultSet column, int timeDigits) throws SQLException {
        String type = column.getString("data_type").toLowerCase(Locale.ROOT);
        Set<ColumnType.Trait> traits = EnumSet.noneOf(ColumnType.Trait.class);
        if (column.getString("is_nullable").equals("NO")) {
            traits.add(ColumnType.Trait.REPLACES_NULL);
        }
        if (type.matches("json|enum|set")
                || (type.matches("float|double") && column.getString("numeric_scale") != null)) {
            traits.add(ColumnType.Trait.REFORMATS);
        } else if (type.equals("float")) {
            traits.add(ColumnType.Trait.SIX_DIGITS);
        } else if (type.equals("char")) {
            traits.add(ColumnType.Trait.TRIMS);
        }
        if (String.valueOf(column.getString("extra")).contains("auto_increment")) {
            traits.add(ColumnType.Trait.REPLACES_ZERO);
        }
        if (tellsAsciiApart(String.valueOf(column.getString("collation_name")))) {
            traits.add(ColumnType.Trait.TELLS_ASCII_APART);
        }
        long size = Math.max(column.getLong("character_maximum_length"), column.getLong("numeric_precision"));
        return new ColumnType(
                code(type),
                (int) Math.min(size, Integer.MAX_VALUE),
                Math.max(column.getInt("numeric_scale"), Math.min(timeDigits, column.getInt("datetime_precision"))),
                type.equals("varbinary") ? Collation.EXACT : collation(column.getString("collation_name")),
                traits);
    }

    static boolean tellsAsciiApart(String collation) {
        return USUAL_COLLATION.matcher(collation).matches();
    }

    private static int code(String type) {
        return switch (type) {
            case "bit" -> Types.BIT;
            case "tinyint" -> Types.TINYINT;
            case "smallint" -> Types.SMALLINT;
            case "mediumint", "int" -> Types.INTEGER;
            case "bigint" -> Types.BIGINT;
            case "decimal" -> Types.DECIMAL;
            case "float" -> Types.REAL;
            case "double" -> Types.DOUBLE;
            case "char" -> Types.CHAR;
            case "varchar", "tinytext", "enum", "set" -> Types.VARCHAR;
            case "text", "mediumtext", "longtext", "json" -> Types.LONGVARCHAR;
            case "binary" -> Types.BINARY;
            case "varbinary", "tinyblob" -> Types.VARBINARY;
            case "blob", "mediumblob", "longblob" -> Types.LONGVARBINARY;
            case "date" -> Types.DATE;
            case "time" -> Types.TIME;
            case "datetime", "timestamp" -> Types.TIMESTAMP;
            default -> Types.OTHER;
        };
    }

    private static @Nullable Collation collation(@Nullable String name) {
        if (name == null) {
            return null;
        }
        if (name.endsWith("_bin")) {
            return name.contains("_0900_") || name.contains("_nopad_") ? Collation.EXACT : Collation.PADDED;
        }
        // The Japanese collation without _ks equates hiragana and katakana.
        return name.matches(".*_cs(_ks)?") && !name.matches(".*_ai_cs|.*_ja_.*_cs")
                ? Collation.NORMALIZED
                : Collation.LOOSE;
    }
}
