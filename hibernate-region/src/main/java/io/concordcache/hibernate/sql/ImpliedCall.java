package io.concordcache.hibernate.sql;

import java.util.List;
import java.util.Set;

/**
 * A way in which a statement makes PostgreSQL call a function that it does not name. A text yields the {@linkplain #key keys} of the calls that it may
 * imply, and the catalog lists its functions under the same keys. Without the types of the operands, each function under a key may be the one meant.
 */
public enum ImpliedCall {
    /** The statement names a table or type, whose policies or implicit casts may then apply. */
    NAME(""),
    OPERATOR(""),
    /** The function looks like a column: {@code row.name}. */
    MEMBER(":"),
    /** The function looks like a field: {@code (value).name}. */
    FIELD(")"),
    /** A cast to this type. Without a name, it stands for a cast to any. */
    CAST("::"),
    /** An update that may assign the default of a column. It has no name. */
    DEFAULT("(default)"),
    /** Any expression. It has no name. */
    ANY("(any)");

    private static final String OPERATOR_SYMBOLS = "+-*/<>=~!@#%^&|`?";

    /** Keeps the keys of a long run of symbols few. */
    private static final int MAX_SYMBOLS = 4;

    private final String prefix;

    ImpliedCall(String prefix) {
        this.prefix = prefix;
    }

    /** Returns the key for a {@linkplain SqlText#normalize normalized} name, which is empty if the call has none. */
    public String key(String name) {
        return this == OPERATOR ? name.substring(0, Math.min(name.length(), MAX_SYMBOLS)) : prefix + name;
    }

    /** Adds the keys of one statement, except for its names. */
    static void addKeys(SqlTokens code, Set<String> keys) {
        keys.add(ANY.prefix);
        String symbols = "";
        for (int i = 0; i < code.size(); i++) {
            boolean isCast = code.is(i, ':') && code.is(i + 1, ':');
            if (code.is(i, SqlTokens.Kind.SYMBOL) && OPERATOR_SYMBOLS.contains(code.text(i))) {
                // A run of symbols may consist of several operators.
                symbols = symbols.substring(symbols.length() == MAX_SYMBOLS ? 1 : 0) + code.text(i);
                for (int start = 0; start < symbols.length(); start++) {
                    keys.add(SqlText.normalize(symbols.substring(start)));
                }
                continue;
            }
            symbols = "";
            if (isCast || code.is(i, "cast")) {
                keys.add(CAST.prefix);
            }
            int type = isCast ? i + 2 : i + 1;
            if ((isCast || code.is(i, "as")) && code.isName(type)) {
                keys.add(CAST.key(TableReference.at(code, type).table()));
            } else if (code.is(i - 1, '.') && code.isName(i)) {
                keys.add((code.isName(i - 2) ? MEMBER : FIELD).key(TableReference.nameAt(code, i)));
            }
        }
        if (code.containsAny(List.of("default")) && code.containsAny(List.of("update"))) {
            keys.add(DEFAULT.prefix);
        }
    }
}
