package io.concordcache.hibernate.sql;

import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Summarizes statements, scripts and the bodies of routines. It looks for writes and calls at any depth, so it needs no grammar of queries or of
 * procedural languages. What it cannot read with certainty is {@linkplain SqlSummary#isOpaque opaque}. An instance reads one text.
 */
public final class SqlReader {
    /** Keeps the time linear, because each write is read to the end of its statement. */
    private static final int MAX_WRITES_PER_STATEMENT = 32;

    private static final int MAX_NESTED_BLOCKS = 4;

    private static final List<String> DML =
            List.of("select", "with", "values", "table", "insert", "update", "delete", "merge", "replace", "explain");
    private static final List<String> NO_EFFECT =
            List.of("show", "describe", "desc", "help", "savepoint", "release", "use", "deallocate");

    /** They write no rows by themselves. */
    private static final List<String> COMMANDS = List.of(
            ("set reset discard listen notify unlisten declare fetch move close lock unlock vacuum analyze checkpoint"
                            + " reindex cluster optimize check checksum flush comment pragma shutdown kill")
                    .split(" "));

    private static final List<String> DDL = List.of("create", "alter", "drop", "rename", "import", "runscript");
    private static final List<String> TABLE_OPTIONS = List.of("or", "replace", "global", "local", "cached", "memory");
    private static final List<String> TEMPORARY = List.of("temporary", "temp");
    private static final List<String> TRANSACTION_MODES =
            List.of("work", "transaction", "tran", "isolation", "read", "deferred", "immediate", "exclusive");

    private static final List<String> BEFORE_UPDATE_CLAUSE = List.of("for", "key", "keep");

    /** After a verb, each shows that it is a clause or a column. */
    private static final List<String> NO_TABLE = List.of(
            "set", "as", "values", "default", "overriding", "and", "is", "in", "when", "where", "then", "else", "end");

    /** Where statements need no separator, each of these may begin another. */
    private static final List<String> STATEMENTS =
            List.of("insert update delete merge exec execute commit begin create alter drop truncate bulk".split(" "));

    private final SqlSyntax syntax;
    private final Set<SqlWrite> writes = new LinkedHashSet<>();
    private final Set<String> functions = new HashSet<>();
    private final Set<String> names = new HashSet<>();
    private final Set<String> procedures = new HashSet<>();
    private final Set<String> temporaryTables = new HashSet<>();
    private final Set<String> droppedTables = new HashSet<>();
    private final Set<SqlTrait> traits = EnumSet.noneOf(SqlTrait.class);
    private boolean isOpaque;
    private int blocks;

    private SqlReader(SqlSyntax syntax) {
        this.syntax = syntax;
    }

    /** Reads what an application sends to its driver. Never throws. */
    public static SqlSummary read(String sql, SqlSyntax syntax) {
        SqlReader reader = new SqlReader(syntax);
        SqlText text = SqlText.of(sql, syntax);
        if (!text.isReadable()) {
            reader.addUnknown();
            if (SqlText.guess(sql).containsAny(DDL)) {
                reader.traits.add(SqlTrait.CHANGES_SCHEMA);
            }
            return reader.summary();
        }
        for (SqlTokens script : text.readings()) {
            WriteReader writes = new WriteReader(script);
            script.statements().forEach(statement -> reader.addStatement(statement, writes));
        }
        if (reader.isOpaque || text.readings().size() > 1) {
            reader.traits.remove(SqlTrait.ENDS); // it may be part of a definition or a string
        }
        return reader.summary();
    }

    /** Reads the source of a routine, trigger or rule. Its writes have no values, because a name in it may be a variable. Never throws. */
    public static SqlSummary readBody(String source, SqlSyntax syntax) {
        SqlReader reader = new SqlReader(syntax);
        reader.addBody(source);
        return reader.summary();
    }

    /** Returns the writes that a source has if its strings and comments are taken for code. It proves nothing. */
    public static List<SqlWrite> guessWrites(String source, SqlSyntax syntax) {
        SqlReader reader = new SqlReader(syntax);
        reader.addBody(SqlText.guess(source));
        return reader.summary().writes();
    }

    private SqlSummary summary() {
        return new SqlSummary(
                List.copyOf(writes),
                Set.copyOf(functions),
                Set.copyOf(names),
                Set.copyOf(procedures),
                Set.copyOf(temporaryTables),
                Set.copyOf(droppedTables),
                Set.copyOf(traits),
                isOpaque);
    }

    private void addStatement(SqlTokens whole, WriteReader reader) {
        traits.remove(SqlTrait.ENDS);
        SqlTokens statement = withoutEscape(whole);
        int head = statement.head();
        if (mayHideStatement(statement)) {
            addUnknown();
        } else if (statement.isAny(head, DML)) {
            scan(statement, reader, writes::add);
        } else if (statement.is(0, "call")) {
            if (syntax != SqlSyntax.H2) { // which evaluates an expression
                addCall(statement, 0);
            }
            scan(statement, reader, writes::add);
        } else if (statement.is(0, "do") && syntax == SqlSyntax.POSTGRESQL) {
            addBlock(statement, 0);
        } else if (statement.isAny(0, COMMANDS) && !statement.is(1, "statement")) {
            addCommand(statement);
            scan(statement, reader, writes::add);
        } else if (statement.isAny(0, DDL) || statement.is(0, "grant") || statement.is(0, "revoke")) {
            addDefinition(statement, 0);
            scan(statement.slice(statement.find(0, List.of("as", "select")), statement.size()), reader, writes::add);
        } else if (addsBulkWrite(statement, 0)) {
            scan(statement, reader, writes::add);
        } else if (!addsTransactionControl(statement) && !statement.isAny(0, NO_EFFECT)) {
            addUnknown();
        }
    }

    /** Strips the braces and the result of JDBC's {@code {? = call f(?)}}. */
    private static SqlTokens withoutEscape(SqlTokens statement) {
        int call = statement.is(1, '?') && statement.is(2, '=') ? 3 : 1;
        return statement.is(0, '{') && statement.is(call, "call") ? statement.slice(call, statement.size()) : statement;
    }

    private boolean mayHideStatement(SqlTokens statement) {
        if (syntax != SqlSyntax.SQL_SERVER && syntax != SqlSyntax.UNKNOWN) {
            return false;
        }
        for (int at = statement.skip(0); at < statement.size(); at = statement.skip(at)) {
            boolean isClause = statement.isAny(at - 1, BEFORE_UPDATE_CLAUSE)
                    || statement.is(at - 1, "then")
                    || statement.is(at - 1, "do");
            boolean isSecondTarget = statement.is(at, "into") && at > 1 && !statement.is(0, "select");
            boolean isQuery = statement.is(at, "select") && (statement.is(0, "update") || statement.is(0, "delete"));
            if (isQuery || isSecondTarget || (statement.isAny(at, STATEMENTS) && !isClause)) {
                return true;
            }
        }
        return false;
    }

    private void addUnknown() {
        isOpaque = true;
        traits.add(SqlTrait.MAY_COMMIT);
    }

    /** On PostgreSQL, only an explicit commit ends a transaction. */
    private void addImplicitCommit() {
        if (syntax != SqlSyntax.POSTGRESQL) {
            traits.add(SqlTrait.MAY_COMMIT);
        }
    }

    private void addCommand(SqlTokens statement) {
        addImplicitCommit();
        for (int i = 1; statement.is(0, "set") && i < statement.size(); i++) {
            addIfAutoCommit(statement, i);
        }
    }

    private void addIfAutoCommit(SqlTokens code, int at) {
        if (code.isName(at)
                && (code.name(at).equalsIgnoreCase("autocommit")
                        || code.name(at).equalsIgnoreCase("completion_type")
                        || code.is(at, "implicit_transactions"))) {
            traits.add(SqlTrait.SETS_AUTO_COMMIT);
            traits.add(SqlTrait.MAY_COMMIT);
        }
    }

    private boolean addsTransactionControl(SqlTokens statement) {
        boolean isPostgresql = syntax == SqlSyntax.POSTGRESQL;
        boolean commits = statement.is(0, "commit") || (isPostgresql && statement.is(0, "end"));
        if (commits || statement.is(0, "rollback") || (isPostgresql && statement.is(0, "abort"))) {
            if (commits) {
                traits.add(SqlTrait.MAY_COMMIT);
                isOpaque |= statement.is(1, "prepared") || statement.is(1, "force");
            }
            if (statement.containsAny(List.of("chain"))) {
                traits.add(SqlTrait.BEGINS);
            } else if (statement.size() == (statement.isAny(1, TRANSACTION_MODES) ? 2 : 1)
                    && syntax != SqlSyntax.SQL_SERVER) { // which nests transactions
                traits.add(SqlTrait.ENDS);
            }
            return true;
        }
        boolean begins = (statement.is(0, "start") && statement.is(1, "transaction"))
                || (statement.is(0, "begin") && (statement.size() == 1 || statement.isAny(1, TRANSACTION_MODES)));
        if (begins) {
            traits.add(SqlTrait.BEGINS);
            addImplicitCommit();
        }
        return begins;
    }

    private void addDefinition(SqlTokens code, int verb) {
        int kind = verb + 1;
        while (code.isAny(kind, TABLE_OPTIONS)) {
            kind++;
        }
        boolean isTemporary = code.isAny(kind, TEMPORARY);
        kind += isTemporary ? 1 : 0;
        if (!isTemporary || syntax != SqlSyntax.MYSQL) {
            addImplicitCommit();
        }
        int name = kind + 1;
        while (code.is(name, "if") || code.is(name, "not") || code.is(name, "exists")) {
            name++;
        }
        boolean isTable = code.is(kind, "table") && code.isName(name);
        boolean creates = code.is(verb, "create");
        if (isTable && creates && isTemporary && !code.containsAny(List.of("inherits", "partition"))) {
            temporaryTables.add(TableReference.at(code, name).table());
        } else if (isTable && code.is(verb, "drop") && code.endOfName(name) == code.size()) {
            if (!isTemporary) {
                droppedTables.add(TableReference.at(code, name).table());
            }
        } else if (isTable && creates && kind == verb + 1 && !code.containsAny(List.of("execute"))) {
            traits.add(SqlTrait.CHANGES_SCHEMA);
            writes.add(TableReference.at(code, name).anyRows(SqlWrite.Type.CREATE));
        } else {
            traits.add(SqlTrait.CHANGES_SCHEMA);
            isOpaque |= !creates || !code.is(code.is(kind, "unique") ? kind + 1 : kind, "index");
        }
    }

    /** Returns whether a write begins here whose verb is none of the usual ones. */
    private boolean addsBulkWrite(SqlTokens code, int verb) {
        if (code.is(verb, "truncate") && code.isName(verb + 1)) {
            SqlTokens list = code.slice(code.is(verb + 1, "table") ? verb + 2 : verb + 1, code.size());
            List<TableReference> tables = TableReference.listOf(list);
            if (tables == null || list.containsAny(List.of("cascade"))) {
                isOpaque = true;
            } else {
                tables.forEach(table -> writes.add(table.anyRows(SqlWrite.Type.TRUNCATE)));
            }
            addImplicitCommit();
        } else if (code.is(verb, "refresh") && code.is(verb + 1, "materialized") && code.isName(verb + 3)) {
            int name = code.is(verb + 3, "concurrently") && code.isName(verb + 4) ? verb + 4 : verb + 3;
            writes.add(TableReference.at(code, name).anyRows(SqlWrite.Type.UPDATE));
        } else if (code.is(verb, "copy") && syntax == SqlSyntax.POSTGRESQL) {
            int name = code.is(verb + 1, "binary") ? verb + 2 : verb + 1;
            int end = code.endOfName(name);
            if (end > name && code.is(code.is(end, '(') ? code.skip(end) : end, "from")) {
                writes.add(TableReference.at(code, name).anyRows(SqlWrite.Type.INSERT));
            }
        } else {
            return false;
        }
        return true;
    }

    private void addCall(SqlTokens code, int verb) {
        if (!code.isName(verb + 1)) {
            addUnknown();
        } else if (!code.is(verb + 1, "next") || !code.is(verb + 2, "value")) {
            procedures.add(TableReference.at(code, verb + 1).table());
        }
    }

    /** Adds PostgreSQL's anonymous block. */
    private void addBlock(SqlTokens code, int verb) {
        int source = code.is(verb + 1, "language") && code.is(verb + 2, "plpgsql") ? verb + 3 : verb + 1;
        int end = code.is(source + 1, "language") && code.is(source + 2, "plpgsql") ? source + 3 : source + 1;
        String text = code.is(source, SqlTokens.Kind.STRING) && end == code.size() ? code.text(source) : "";
        if (blocks < MAX_NESTED_BLOCKS && (text.startsWith("$") || (text.startsWith("'") && text.indexOf('\\') < 0))) {
            blocks++;
            addBody(
                    text.startsWith("$")
                            ? code.content(source)
                            : code.content(source).replace("''", "'"));
            blocks--;
        } else {
            addUnknown();
        }
    }

    private void addBody(String source) {
        SqlText text = SqlText.of(source, syntax);
        if (text.isReadable()) {
            text.readings().forEach(this::addBody);
        } else {
            addUnknown();
        }
    }

    private void addBody(SqlTokens body) {
        WriteReader reader = new WriteReader(body);
        for (SqlTokens code : body.statements()) {
            scan(code, reader, write -> writes.add(write.withoutValues()));
            int commands = 0;
            for (int i = 0; i < code.size() && commands <= MAX_WRITES_PER_STATEMENT; i = code.skip(i)) {
                commands += addsCommandOfBody(code, i) ? 1 : 0;
            }
            isOpaque |= commands > MAX_WRITES_PER_STATEMENT;
        }
    }

    /** Any word may begin a statement here, because labels, conditions and handlers precede them without a semicolon. */
    private boolean addsCommandOfBody(SqlTokens code, int at) {
        addIfAutoCommit(code, at);
        if (code.is(at, "execute") || (code.is(at, "load") && code.is(at + 1, "data"))) {
            addUnknown();
        } else if (code.is(at, "call") && code.isName(at + 1)) {
            addCall(code, at);
        } else if (code.is(at, "do") && syntax == SqlSyntax.POSTGRESQL && isBlock(code, at + 1)) {
            addBlock(code, at);
        } else if (code.isAny(at, DDL) && code.is(at + 1, SqlTokens.Kind.WORD) && !code.is(at - 1, "commit")) {
            addDefinition(code, at);
        } else if (code.is(at, "commit") && !code.is(at - 1, "on")) {
            traits.add(SqlTrait.MAY_COMMIT);
        } else if (code.is(at, "start") && code.is(at + 1, "transaction")) {
            traits.add(SqlTrait.MAY_COMMIT);
            traits.add(SqlTrait.BEGINS);
        } else {
            return addsBulkWrite(code, at);
        }
        return true;
    }

    private static boolean isBlock(SqlTokens code, int at) {
        return code.is(at, SqlTokens.Kind.STRING) || code.is(at, "language");
    }

    /** Finds the writes and function calls at any depth of a statement. */
    private void scan(SqlTokens code, WriteReader reader, Consumer<SqlWrite> found) {
        if (syntax == SqlSyntax.POSTGRESQL) {
            ImpliedCall.addKeys(code, names);
        }
        int count = 0;
        int endOfMerge = 0;
        int table = -1;
        for (int i = 0; i < code.size(); i++) {
            if (code.is(i, "into")) {
                table = code.endOfName(i + 1) - 1;
            } else if (beginsWrite(code, i) && !(i < endOfMerge && code.is(i - 1, "then"))) {
                if (++count > MAX_WRITES_PER_STATEMENT) {
                    isOpaque = true;
                    return;
                }
                int end = code.find(i, List.of());
                endOfMerge = code.is(i, "merge") ? end : endOfMerge;
                List<SqlWrite> read = reader.read(code.slice(i, end).split(';').getFirst());
                isOpaque |= read.isEmpty();
                read.forEach(found);
            } else if (code.isName(i) && code.is(i + 1, '(') && i != table) {
                functions.add(TableReference.nameAt(code, i));
            } else if (code.isName(i) && !code.is(i + 1, '.')) {
                names.add(TableReference.nameAt(code, i));
            }
        }
    }

    private boolean beginsWrite(SqlTokens code, int at) {
        if (!WriteSyntax.isVerb(code, at)) {
            return false;
        }
        if (at == 0) {
            return true;
        }
        boolean isUpdate = code.is(at, "update");
        boolean isDelete = code.is(at, "delete");
        if ((isUpdate && code.isAny(at - 1, BEFORE_UPDATE_CLAUSE)) || code.is(at - 1, "on") || code.is(at - 1, "or")) {
            return false;
        }
        if (code.is(at + 1, '(')) {
            return isUpdate || (isDelete && syntax != SqlSyntax.POSTGRESQL); // the others are also functions
        }
        return code.isName(at + 1)
                ? !code.isAny(at + 1, NO_TABLE) && (isDelete || !code.is(at + 1, "from"))
                : code.is(at + 1, '{') || code.is(at + 1, '@') || code.is(at + 1, '.');
    }
}
