package io.concordcache.hibernate.mapping;

import io.concordcache.hibernate.sql.ImpliedCall;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the result of a query, a fragment, a view or a function depends on, as far as its text tells.
 *
 * @param relations the tables and views, as often as it names them
 * @param shadowed the names that it defines itself, which may also stand for relations
 * @param functions the names that it calls, including keywords, built-in functions, and PostgreSQL's implied calls
 * @param unknown describes an input that is no relation, such as the clock; null if there is none
 */
public record SqlInputs(
        List<Name> relations,
        Set<Name> shadowed,
        Set<Call> functions,
        @Nullable String unknown) {
    private static final Set<String> SYSTEM_SCHEMAS =
            Set.of("information_schema", "pg_catalog", "performance_schema", "sys");

    /** The unknown inputs that tell who the session's user is. */
    public static final Set<String> IDENTITIES = Set.of("current_role", "current_user", "session_user", "user");

    public static final SqlInputs NONE = new SqlInputs(List.of(), Set.of(), Set.of(), null);

    /** Stands for a text that is no query, runs dynamic SQL, or cannot be split into tokens. */
    static final SqlInputs UNREADABLE = ofUnknown("SQL that cannot be read");

    /**
     * The name of a relation or function.
     *
     * @param schema as it is written, without quotes; empty if the name has no qualifier
     * @param name {@linkplain SqlNames#normalize normalized}
     */
    public record Name(String schema, String name) {
        /** Splits a name that Hibernate has rendered. */
        public static Name of(String qualified) {
            String[] parts = qualified.replaceAll("[\"`\\[\\]]", "").split("\\.", -1);
            return new Name(parts.length < 2 ? "" : parts[parts.length - 2], SqlNames.normalize(qualified));
        }

        /** Returns whether the database keeps this table about itself. */
        public boolean isOfSystem() {
            return SYSTEM_SCHEMAS.contains(SqlNames.normalize(schema));
        }

        /** Returns the name in the form of {@link SqlNames#qualified}. */
        public String qualified() {
            return schema.isEmpty() ? name : SqlNames.normalize(schema) + "." + name;
        }
    }

    /** A use of a function. */
    public record Call(Name function, boolean hasArguments) {
        private static final String IMPLIED = "::";

        /** Returns the use of the functions that the catalog lists under the key of an {@link ImpliedCall}. */
        public static Call implied(String key) {
            return new Call(new Name("", IMPLIED + key), true);
        }

        /** Returns whether it calls only what the catalog lists under its name, if anything. */
        public boolean isImplied() {
            return function.name().startsWith(IMPLIED);
        }
    }

    public static SqlInputs ofRelation(Name relation) {
        return new SqlInputs(List.of(relation), Set.of(), Set.of(), null);
    }

    public static SqlInputs ofCall(Name function) {
        return new SqlInputs(List.of(), Set.of(), Set.of(new Call(function, true)), null);
    }

    public static SqlInputs ofUnknown(String input) {
        return new SqlInputs(List.of(), Set.of(), Set.of(), input);
    }

    public boolean isUnreadable() {
        return equals(UNREADABLE);
    }

    /** Returns the qualifiers of its relations and functions, as they are written. */
    public Set<String> schemas() {
        return Stream.concat(relations.stream(), functions.stream().map(Call::function))
                .map(Name::schema)
                .filter(schema -> !schema.isEmpty())
                .collect(Collectors.toSet());
    }

    public SqlInputs plus(SqlInputs other) {
        return new SqlInputs(
                Stream.concat(relations.stream(), other.relations.stream()).toList(),
                union(shadowed, other.shadowed),
                union(functions, other.functions),
                unknown == null ? other.unknown : unknown);
    }

    private static <T> Set<T> union(Set<T> some, Set<T> more) {
        if (more.isEmpty()) {
            return some;
        }
        Set<T> all = new HashSet<>(some);
        all.addAll(more);
        return all;
    }
}
