package io.concordcache.hibernate.differential;

import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.EnumType;
import jakarta.persistence.Enumerated;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.Index;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.MappedSuperclass;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OneToOne;
import jakarta.persistence.Table;
import jakarta.persistence.Version;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.ColumnDefault;
import org.hibernate.annotations.DynamicUpdate;
import org.hibernate.annotations.OnDelete;
import org.hibernate.annotations.OnDeleteAction;
import org.hibernate.annotations.OptimisticLockType;
import org.hibernate.annotations.OptimisticLocking;

/** A helpdesk with each kind of key column, and without cache annotations. Its issues differ in what their updates assign and check. */
final class KeyedEntities {
    static final List<Class<? extends Keyed>> ISSUES = List.of(
            PlainIssue.class,
            VersionedIssue.class,
            DynamicIssue.class,
            DynamicVersionedIssue.class,
            CheckedIssue.class);
    static final List<Class<? extends Keyed>> OTHERS = List.of(Project.class, Person.class, Badge.class);

    /** The mapping of an older version of the application, whose issues have no assignee. */
    static final String OLDER_MAPPING = "differential/older-helpdesk.xml";

    private KeyedEntities() {}

    static Class<?>[] all() {
        return Stream.concat(OTHERS.stream(), ISSUES.stream()).toArray(Class<?>[]::new);
    }

    static boolean hasAssignees(SessionFactory factory) {
        return ((EntityManagerFactory) factory)
                .getMetamodel().entity(PlainIssue.class).getAttributes().stream()
                        .anyMatch(attribute -> attribute.getName().equals("assignee"));
    }

    private static String print(Object... values) {
        return Stream.of(values).map(String::valueOf).collect(Collectors.joining("|", "(", ")"));
    }

    enum Status {
        OPEN,
        WAITING,
        CLOSED
    }

    @MappedSuperclass
    abstract static class Keyed {
        @Id
        long id;

        public long getId() {
            return id;
        }
    }

    @Entity(name = "Project")
    static class Project extends Keyed {
        @Column(unique = true)
        String code;

        String name;

        @OneToMany(mappedBy = "project")
        Set<PlainIssue> issues = new HashSet<>();

        @Override
        public String toString() {
            return print(id, code, name);
        }
    }

    @Entity(name = "Person")
    static class Person extends Keyed {
        @Column(unique = true)
        String email;

        String name;

        @OneToOne(mappedBy = "person")
        Badge badge;

        @Override
        public String toString() {
            return print(id, email, name, badge);
        }
    }

    @Entity(name = "Badge")
    static class Badge extends Keyed {
        @OneToOne(fetch = FetchType.LAZY)
        Person person;

        String name;

        @Override
        public String toString() {
            return print(id, person == null ? null : person.getId(), name);
        }
    }

    @MappedSuperclass
    abstract static class Issue extends Keyed {
        @ManyToOne(fetch = FetchType.LAZY)
        @OnDelete(action = OnDeleteAction.CASCADE)
        Project project;

        @ManyToOne(fetch = FetchType.LAZY)
        Person assignee;

        @Enumerated(EnumType.STRING)
        Status status;

        @Enumerated(EnumType.ORDINAL)
        Status stage;

        String label;
        UUID token;
        String title;
        int views;

        /** Omits the assignee, so that both versions of the application print the same. */
        @Override
        public String toString() {
            return print(id, project == null ? null : project.getId(), status, stage, label, token, title, views);
        }
    }

    @Entity(name = "PlainIssue")
    @Table(
            indexes = {
                @Index(columnList = "status"),
                @Index(columnList = "stage"),
                @Index(columnList = "label"),
                @Index(columnList = "token")
            })
    static class PlainIssue extends Issue {}

    @Entity(name = "VersionedIssue")
    @Table(indexes = {@Index(columnList = "status"), @Index(columnList = "label"), @Index(columnList = "token")})
    static class VersionedIssue extends Issue {
        @Version
        @ColumnDefault("0")
        int version;

        @Override
        public String toString() {
            return super.toString() + version;
        }
    }

    @Entity(name = "DynamicIssue")
    @Table(indexes = {@Index(columnList = "status, stage"), @Index(columnList = "label")})
    @DynamicUpdate
    static class DynamicIssue extends Issue {}

    @Entity(name = "DynamicVersionedIssue")
    @Table(indexes = {@Index(columnList = "stage"), @Index(columnList = "label, status")})
    @DynamicUpdate
    static class DynamicVersionedIssue extends Issue {
        @Version
        @ColumnDefault("0")
        int version;

        @Override
        public String toString() {
            return super.toString() + version;
        }
    }

    @Entity(name = "CheckedIssue")
    @Table(indexes = {@Index(columnList = "status"), @Index(columnList = "label")})
    @DynamicUpdate
    @OptimisticLocking(type = OptimisticLockType.DIRTY)
    static class CheckedIssue extends Issue {}
}
