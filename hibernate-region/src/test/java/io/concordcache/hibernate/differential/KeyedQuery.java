package io.concordcache.hibernate.differential;

import io.concordcache.hibernate.Stateless;
import io.concordcache.hibernate.differential.KeyedEntities.Project;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.SharedSessionContract;
import org.hibernate.StatelessSession;
import org.hibernate.query.SelectionQuery;

/**
 * One read of {@link KeyedEntities}.
 *
 * @param text the query, or the name of the entity to find
 */
record KeyedQuery(Form form, String text, Map<String, Object> arguments) {
    /** With this setting, queries have no hint. */
    static final String AUTOMATIC = "hibernate.cache.concord.automatic";

    /** A parameter is named after its attribute. The suffix {@code _next} gives it the next value, and {@code _list} both. */
    private static final Pattern PARAMETER = Pattern.compile(":([a-z]+)(_next|_list)?");

    enum Form {
        LIST,
        PAGE,
        RESULT_COUNT,
        FIND,
        /** Loads the issues of a project. */
        COLLECTION
    }

    /** Returns the query with each value of its parameters. */
    static Stream<KeyedQuery> forEachValue(Form form, String text, KeyedValues values) {
        return IntStream.range(0, KeyedValues.COUNT)
                .mapToObj(number -> of(form, text, values, number))
                .distinct();
    }

    static KeyedQuery of(Form form, String text, KeyedValues values, int number) {
        Map<String, Object> arguments = new TreeMap<>();
        PARAMETER
                .matcher(form.compareTo(Form.FIND) < 0 ? text : ":id")
                .results()
                .forEach(match -> {
                    List<Object> both =
                            List.of(values.get(match.group(1), number), values.get(match.group(1), number + 1));
                    arguments.put(
                            match.group().substring(1),
                            switch (match.group(2)) {
                                case null -> both.getFirst();
                                case "_next" -> both.getLast();
                                default -> both;
                            });
                });
        return new KeyedQuery(form, text, arguments);
    }

    boolean needsAssignees() {
        return text.contains("assignee");
    }

    String print(SharedSessionContract session) {
        return switch (form) {
            case LIST -> Arrays.deepToString(create(session).list().toArray());
            case PAGE ->
                Arrays.deepToString(create(session)
                        .setFirstResult(1)
                        .setMaxResults(2)
                        .list()
                        .toArray());
            case RESULT_COUNT -> String.valueOf(create(session).getResultCount());
            case FIND -> String.valueOf(find(session));
            case COLLECTION ->
                session instanceof Session && find(session) instanceof Project project
                        ? project.issues.stream()
                                .map(String::valueOf)
                                .sorted()
                                .toList()
                                .toString()
                        : "none";
        };
    }

    private Object find(SharedSessionContract session) {
        Class<?> type = Stream.of(KeyedEntities.all())
                .filter(each -> each.getSimpleName().equals(text))
                .findFirst()
                .orElseThrow();
        return session instanceof Session stateful
                ? Hibernate.unproxy(stateful.find(type, arguments.get("id")))
                : Stateless.get((StatelessSession) session, type, arguments.get("id"));
    }

    SelectionQuery<Object> create(SharedSessionContract session) {
        SelectionQuery<Object> query = session.createSelectionQuery(text, Object.class);
        arguments.forEach((name, value) -> {
            if (value instanceof List<?> values) {
                query.setParameterList(name, values);
            } else {
                query.setParameter(name, value);
            }
        });
        return session.getFactory().getProperties().containsKey(AUTOMATIC) ? query : query.setCacheable(true);
    }

    @Override
    public String toString() {
        return form + " " + text + " " + arguments;
    }
}
