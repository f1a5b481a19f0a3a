package io.concordcache.hibernate.differential;

import io.concordcache.hibernate.Stateless;
import io.concordcache.hibernate.differential.KeyedEntities.DynamicVersionedIssue;
import io.concordcache.hibernate.differential.KeyedEntities.Keyed;
import io.concordcache.hibernate.differential.KeyedEntities.Person;
import io.concordcache.hibernate.differential.KeyedEntities.Project;
import io.concordcache.hibernate.differential.KeyedEntities.VersionedIssue;
import io.concordcache.hibernate.differential.KeyedWrite.Kind;
import jakarta.persistence.EntityManager;
import jakarta.persistence.LockModeType;
import java.lang.reflect.Field;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.SharedSessionContract;
import org.hibernate.StatelessSession;
import org.hibernate.exception.SQLGrammarException;
import org.hibernate.query.MutationQuery;

/** Applies {@link KeyedWrite}s in one session, and keeps the entities that they have loaded. */
final class KeyedWriter {
    private static final Map<String, Class<? extends Keyed>> REFERENCES =
            Map.of("project", Project.class, "assignee", Person.class, "person", Person.class);

    private final SharedSessionContract session;
    private final Map<List<?>, Keyed> kept = new HashMap<>();

    KeyedWriter(SharedSessionContract session) {
        this.session = session;
    }

    void apply(KeyedWrite write) {
        if (write.kind().compareTo(Kind.BULK_UPDATE) >= 0) {
            try {
                execute(write);
            } catch (IllegalArgumentException | SQLGrammarException e) {
                throw new AssertionError("invalid statement: " + e); // a schedule tolerates other failures
            }
        } else if (session instanceof Session stateful) {
            apply(stateful, write);
        } else {
            apply((StatelessSession) session, write);
        }
    }

    private void apply(Session stateful, KeyedWrite write) {
        if (write.kind() == Kind.DELETE_REFERENCE) {
            stateful.remove(stateful.getReference(write.type(), write.id()));
            return;
        }
        if (write.kind() == Kind.OVERWRITE) {
            var _ = stateful.merge(create(write));
            return;
        }
        Keyed entity = load(write);
        if (entity == null) {
            if (write.kind() == Kind.INSERT) {
                stateful.persist(keep(write, create(write)));
            }
            return;
        }
        switch (write.kind()) {
            case REFRESH -> stateful.refresh(attach(stateful, write, entity));
            case LOCK -> ((EntityManager) stateful).lock(attach(stateful, write, entity), lockFor(entity));
            case DETACH -> stateful.detach(entity);
            case PRETEND -> {
                Keyed managed = attach(stateful, write, entity);
                stateful.setReadOnly(managed, true);
                stateful.setReadOnly(change(managed, write), false);
            }
            case ROLL_BACK -> {
                stateful.flush();
                stateful.getTransaction().rollback();
                stateful.getTransaction().begin();
            }
            case UPDATE -> attach(stateful, write, change(entity, write));
            case DELETE -> stateful.remove(attach(stateful, write, entity));
            default -> {}
        }
    }

    private static LockModeType lockFor(Keyed entity) {
        boolean isVersioned = entity instanceof VersionedIssue || entity instanceof DynamicVersionedIssue;
        return isVersioned ? LockModeType.PESSIMISTIC_FORCE_INCREMENT : LockModeType.PESSIMISTIC_WRITE;
    }

    private Keyed attach(Session stateful, KeyedWrite write, Keyed entity) {
        return stateful.contains(entity) ? entity : keep(write, stateful.merge(entity));
    }

    private void apply(StatelessSession stateless, KeyedWrite write) {
        if (write.kind() == Kind.OVERWRITE) {
            stateless.upsert(create(write));
            return;
        }
        Keyed entity = load(write);
        if (entity == null && write.kind() == Kind.INSERT) {
            Stateless.insert(stateless, keep(write, create(write)));
        } else if (entity != null && write.kind() == Kind.UPDATE) {
            stateless.update(change(entity, write));
        } else if (entity != null && write.kind() == Kind.DELETE) {
            stateless.delete(entity);
        }
    }

    private Keyed load(KeyedWrite write) {
        Keyed known = kept.get(List.of(write.type(), write.id()));
        if (known != null) {
            return known;
        }
        if (write.kind() == Kind.QUERY) {
            KeyedQuery query = new KeyedQuery(
                    KeyedQuery.Form.LIST,
                    "from " + write.type().getSimpleName() + " i where i.id = :id",
                    Map.of("id", write.id()));
            return keep(write, query.create(session).uniqueResult());
        }
        return keep(
                write,
                session instanceof Session stateful
                        ? stateful.find(write.type(), write.id())
                        : Stateless.get((StatelessSession) session, write.type(), write.id()));
    }

    private Keyed keep(KeyedWrite write, Object entity) {
        Keyed plain = (Keyed) Hibernate.unproxy(entity);
        kept.put(List.of(write.type(), write.id()), plain);
        return plain;
    }

    private Keyed create(KeyedWrite write) {
        return change(blank(write.type(), write.id()), write);
    }

    private static Keyed blank(Class<? extends Keyed> type, long id) {
        try {
            Keyed entity = type.getDeclaredConstructor().newInstance();
            entity.id = id;
            return entity;
        } catch (ReflectiveOperationException e) {
            throw new AssertionError(e.toString());
        }
    }

    private Keyed change(Keyed entity, KeyedWrite write) {
        write.changes().forEach((attribute, value) -> {
            Field field = Stream.<Class<?>>iterate(write.type(), Objects::nonNull, Class::getSuperclass)
                    .flatMap(type -> Stream.of(type.getDeclaredFields()))
                    .filter(each -> each.getName().equals(attribute))
                    .findFirst()
                    .orElseThrow();
            try {
                field.set(
                        entity,
                        value != null && REFERENCES.containsKey(attribute)
                                ? reference(attribute, (Long) value)
                                : value);
            } catch (IllegalAccessException e) {
                throw new AssertionError(e.toString());
            }
        });
        return entity;
    }

    private Object reference(String attribute, long id) {
        Class<? extends Keyed> type = REFERENCES.get(attribute);
        return session instanceof Session stateful ? stateful.getReference(type, id) : blank(type, id);
    }

    private void execute(KeyedWrite write) {
        Statement statement = new Statement(write);
        switch (write.kind()) {
            case BULK_UPDATE, BULK_DELETE -> {
                if (!statement.text.contains("assignee") || KeyedEntities.hasAssignees(session.getFactory())) {
                    statement.execute(session.createMutationQuery(statement.text));
                }
            }
            case NATIVE_UPDATE, NATIVE_DELETE -> statement.execute(session.createNativeMutationQuery(statement.text));
            default -> session.doWork(statement::execute);
        }
    }

    /** The HQL or SQL of a write. */
    private static final class Statement {
        private final KeyedWrite write;
        private final boolean isHql;
        private final List<Object> arguments = new ArrayList<>();
        private final String text;

        Statement(KeyedWrite write) {
            this.write = write;
            isHql = write.kind() == Kind.BULK_UPDATE || write.kind() == Kind.BULK_DELETE;
            String table = write.type().getSimpleName() + (isHql ? " i" : "");
            text = switch (write.kind()) {
                case BULK_DELETE, NATIVE_DELETE, JDBC_DELETE -> "delete from " + table + where();
                case JDBC_INSERT ->
                    "insert into " + table + " (id, "
                            + write.changes().keySet().stream()
                                    .map(this::column)
                                    .collect(Collectors.joining(", "))
                            + ") values (" + parameter("id", write.id()) + ", "
                            + write.changes().entrySet().stream()
                                    .map(change -> parameter(change.getKey(), change.getValue()))
                                    .collect(Collectors.joining(", "))
                            + ")";
                default ->
                    "update " + table + " set "
                            + write.changes().keySet().stream()
                                    .map(this::assignment)
                                    .collect(Collectors.joining(", "))
                            + where();
            };
        }

        private String assignment(String attribute) {
            Object value = write.changes().get(attribute);
            return column(attribute) + " = "
                    + (attribute.equals("views")
                            ? "mod(" + column(attribute) + " + 1, 4)"
                            : parameter(attribute, value));
        }

        private String where() {
            List<Object> matches =
                    write.kind() == Kind.JDBC_BATCH ? write.matches().subList(0, 1) : write.matches();
            String values = matches.stream()
                    .map(value -> parameter(write.filter(), value))
                    .collect(Collectors.joining(", "));
            return " where " + column(write.filter()) + (matches.size() == 1 ? " = " + values : " in (" + values + ")");
        }

        private String column(String attribute) {
            return (isHql ? "i." : "") + attribute + (!REFERENCES.containsKey(attribute) ? "" : isHql ? ".id" : "_id");
        }

        private String parameter(String attribute, Object value) {
            if (value == null) {
                return "null";
            }
            arguments.add(isHql ? value : jdbcValue(attribute, value));
            return write.kind().compareTo(Kind.JDBC_INSERT) < 0 ? "?" + arguments.size() : "?";
        }

        private static Object jdbcValue(String attribute, Object value) {
            if (value instanceof Enum<?> constant) {
                return attribute.equals("stage") ? (Object) constant.ordinal() : constant.name();
            }
            return value;
        }

        void execute(MutationQuery query) {
            for (int i = 0; i < arguments.size(); i++) {
                query.setParameter(i + 1, arguments.get(i));
            }
            query.executeUpdate();
        }

        void execute(Connection connection) throws SQLException {
            if (write.kind() == Kind.AUTO_COMMIT_UPDATE) {
                connection.setAutoCommit(true);
            }
            try (PreparedStatement statement = connection.prepareStatement(text)) {
                for (int i = 0; i < arguments.size(); i++) {
                    statement.setObject(i + 1, arguments.get(i));
                }
                if (write.kind() == Kind.JDBC_BATCH) {
                    for (Object match : write.matches()) {
                        statement.setObject(arguments.size(), jdbcValue(write.filter(), match));
                        statement.addBatch();
                    }
                    statement.executeBatch();
                } else {
                    statement.executeUpdate();
                }
            } finally {
                if (write.kind() == Kind.AUTO_COMMIT_UPDATE) {
                    connection.setAutoCommit(false);
                }
            }
        }
    }
}
