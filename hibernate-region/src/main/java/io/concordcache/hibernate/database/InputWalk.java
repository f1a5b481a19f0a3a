package io.concordcache.hibernate.database;

import io.concordcache.hibernate.mapping.CacheMapping;
import io.concordcache.hibernate.mapping.SqlInputs;
import io.concordcache.hibernate.mapping.SqlInputs.Call;
import io.concordcache.hibernate.mapping.SqlInputs.Name;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.mapping.View;
import io.concordcache.hibernate.sql.BuiltInNames;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** All that a text reads, through views, synonyms, functions, operators, policies and partitions. Does no I/O. */
final class InputWalk {
    /** The tables of one row, and MariaDB's sequences of numbers. */
    private static final Pattern CONSTANT = Pattern.compile("dual|sysdummy1|seq_\\d+_to_\\d+(?:_step_\\d+)?");

    private static final List<String> BUILT_IN_SCHEMAS = List.of("", "pg_catalog");

    private static final Set<String> TENANT_FUNCTIONS = Set.of("current_setting", "pg_has_role");

    /**
     * What is known of the database.
     *
     * @param unknownTables the mapped names that have not been found
     * @param hasTenants whether each session may have its own search path
     */
    record Database(ReadCatalog catalog, CacheMapping mapping, Set<String> unknownTables, boolean hasTenants) {
        /** Returns whether a mapped name has been found, which it may be in a part of the database that the catalog does not list. */
        boolean isMappedTable(Name name) {
            return mapping.table(name.name()).isPhysical()
                    && !unknownTables.contains(name.name())
                    && !name.isOfSystem();
        }
    }

    /** Where a text stands. */
    private enum Place {
        STATEMENT,
        VIEW,
        /** In a function, which runs with the rights of its caller. */
        FUNCTION,
        /** In or below a row-level security policy, where the user and the settings stand for the tenant, which is part of each key. */
        POLICY
    }

    /**
     * A text that is yet to be followed.
     *
     * @param home as in {@link ReadCatalog#find}
     * @param declared the tables by which {@code @Synchronize} stands in for hidden definitions; null if there is none
     */
    private record Step(
            SqlInputs inputs,
            Place place,
            @Nullable String home,
            @Nullable Set<String> declared) {
        Place inner(Place usual) {
            return place == Place.POLICY ? place : usual;
        }
    }

    private final Database database;
    private final Set<Step> seen = new HashSet<>();
    private final Deque<Step> steps = new ArrayDeque<>();
    private final Set<String> tables = new HashSet<>();
    private final Set<String> indirect = new HashSet<>();
    private final Set<String> ofPolicies = new HashSet<>();
    private final Set<String> sources = new HashSet<>();
    private final Set<ReadCatalog.Relation> relations = new HashSet<>();
    private final Set<ReadCatalog.Relation> relatives = new HashSet<>();
    private @Nullable String unknown;
    private boolean combinesRows;
    private boolean lacksNames;
    private boolean namesView;

    InputWalk(SqlInputs inputs, Database database) {
        this.database = database;
        push(new Step(inputs, Place.STATEMENT, "", null));
        while (!steps.isEmpty()) {
            follow(steps.pop());
        }
    }

    /** Returns the {@linkplain SqlNames normalized} names of the tables whose rows it reads. */
    Set<String> tables() {
        return tables;
    }

    /** Returns the names of the tables and views that it reaches without naming them. */
    Set<String> indirect() {
        return indirect;
    }

    /** Returns the names of the tables that decide which rows a tenant sees. */
    Set<String> ofPolicies() {
        return ofPolicies;
    }

    /** Returns the {@linkplain SqlNames#qualified qualified names} of the relations that it reads with the session's rights. */
    Set<String> sources() {
        return sources;
    }

    /** Returns the tables and views that it reaches, as far as the catalog has them. */
    Set<ReadCatalog.Relation> relations() {
        return relations;
    }

    /** Returns the parents, children and partitions of its tables, through which their rows are also written. */
    Set<ReadCatalog.Relation> relatives() {
        return relatives;
    }

    /** Describes an input that no write to a table announces. Returns null if there is none. */
    @Nullable
    String unknown() {
        return unknown;
    }

    /** Returns whether a newer catalog may tell more. */
    boolean lacksNames() {
        return lacksNames;
    }

    /** Returns null unless the text names a view or synonym. */
    @Nullable
    View asView() {
        Set<String> behind = new HashSet<>(indirect);
        relatives.forEach(table -> behind.add(table.name()));
        return namesView ? new View(behind, combinesRows || tables.size() > 1) : null;
    }

    private void push(Step step) {
        if (seen.add(step)) {
            steps.add(step);
        }
    }

    /** Keeps the first in alphabetical order, so that all nodes name the same. */
    private void addUnknown(String input) {
        unknown = unknown == null || input.compareTo(unknown) < 0 ? input : unknown;
    }

    private void follow(Step step) {
        if (step.inputs.unknown() instanceof String input
                && !(step.place == Place.POLICY && SqlInputs.IDENTITIES.contains(input))) {
            addUnknown(input);
        }
        combinesRows |=
                step.inputs.relations().size() > (step.place == Place.FUNCTION || step.place == Place.POLICY ? 0 : 1);
        step.inputs.relations().forEach(name -> followName(name, step));
        step.inputs.shadowed().stream()
                .filter(name -> !find(name, step).isEmpty())
                .forEach(name -> followName(name, step));
        step.inputs.functions().forEach(call -> followCall(call, step));
    }

    private List<ReadCatalog.Relation> find(Name name, Step step) {
        return database.catalog.find(name, database.hasTenants ? null : step.home);
    }

    private void followName(Name name, Step step) {
        List<ReadCatalog.Relation> found = find(name, step);
        if (found.isEmpty() && CONSTANT.matcher(name.name()).matches()) {
            return;
        }
        if (step.place == Place.STATEMENT || step.place == Place.FUNCTION) {
            sources.add(name.qualified());
        }
        if (step.place != Place.STATEMENT) {
            indirect.add(name.name());
        }
        Set<String> own = database.mapping.viewCandidates().declaredTablesOf(name.name());
        Set<String> declared = own == null ? step.declared : own;
        if (found.isEmpty() && database.isMappedTable(name)) {
            tables.add(name.name());
        } else if (found.isEmpty()) {
            lacksNames |= !name.isOfSystem();
            addHidden(declared, name.qualified() + ", which is not among the application's tables and views");
        }
        for (ReadCatalog.Relation relation : found) {
            relations.add(relation);
            namesView |= relation.isView() && step.place == Place.STATEMENT;
            // Without tenants, nothing is cached from a table whose policies apply.
            if (database.hasTenants && relation.policies() instanceof SqlInputs policies) {
                push(new Step(policies, Place.POLICY, relation.schema(), null));
            }
            SqlInputs definition = relation.definition();
            if (definition != null) {
                push(new Step(definition, step.inner(Place.VIEW), relation.schema(), declared));
            } else if (!relation.isView()) {
                tables.add(relation.name());
                if (step.place == Place.POLICY) {
                    ofPolicies.add(relation.name());
                }
                addRelatives(relation, ReadCatalog.Relation::parents, step);
                addRelatives(relation, ReadCatalog.Relation::children, step);
            } else {
                addHidden(declared, "the view " + name.qualified() + ", whose definition is hidden");
            }
        }
    }

    private void addHidden(@Nullable Set<String> declared, String input) {
        if (declared == null) {
            addUnknown(input);
        } else {
            tables.addAll(declared);
            indirect.addAll(declared);
        }
    }

    private void addRelatives(
            ReadCatalog.Relation table, Function<ReadCatalog.Relation, Set<Name>> direction, Step step) {
        for (Name name : direction.apply(table)) {
            for (ReadCatalog.Relation relative : database.catalog.find(name, null)) {
                relatives.add(relative);
                if (step.place == Place.POLICY) {
                    ofPolicies.add(relative.name());
                }
                addRelatives(relative, direction, step);
            }
        }
    }

    /** The application may overload a built-in name, so both count. */
    private void followCall(Call call, Step step) {
        Name name = call.function();
        Set<ReadCatalog.Function> found = database.catalog.functions().getOrDefault(name.name(), Set.of());
        if (call.isImplied()) {
            followBodies(name.name(), found, step);
            return;
        }
        boolean isBuiltIn = BUILT_IN_SCHEMAS.contains(SqlNames.normalize(name.schema()));
        boolean isImpureBuiltIn = isBuiltIn && BuiltInNames.contains(name.name());
        boolean isTenant = step.place == Place.POLICY && TENANT_FUNCTIONS.contains(name.name());
        if (!(isBuiltIn && (isTenant || BuiltInNames.isPure(name.name(), call.hasArguments())))
                && (found.isEmpty() || isImpureBuiltIn)) {
            addUnknown("the function " + name.name() + ", which may read more than its arguments");
        }
        followBodies(name.name(), found, step);
    }

    private void followBodies(String name, Set<ReadCatalog.Function> found, Step step) {
        for (ReadCatalog.Function function : found) {
            SqlInputs body = function.body();
            if (body == null) {
                addUnknown("the function " + name + ", whose source cannot be read");
            } else {
                push(new Step(body, step.inner(Place.FUNCTION), function.home(), null));
            }
        }
    }
}
