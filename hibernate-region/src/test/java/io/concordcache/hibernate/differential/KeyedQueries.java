package io.concordcache.hibernate.differential;

import io.concordcache.hibernate.differential.KeyedQuery.Form;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** Generates the queries of one round. Most select by a key, and the others look as if they did. Each has a total order. */
final class KeyedQueries {
    static final List<String> BY_KEY = List.of(
            "i.project.id = :project",
            "i.assignee.id = :assignee",
            "i.status = :status",
            "i.label = :label",
            "i.id = :id",
            "i.stage = :stage",
            "i.token = :token",
            "i.project.id in :project_list",
            "i.id in :id_list",
            "i.status in :status_list",
            "i.label in :label_list",
            "lower(i.label) = lower(:label)",
            "upper(i.label) = upper(:label)",
            "lower(i.label) = :label",
            ":project = i.project.id and i.views > 1",
            "i.views between 1 and 2 and i.project.id = :project",
            "i.project.id = :project and i.status = :status_next",
            "i.project.id = :project and (i.assignee is null or i.title = :title)",
            "i.project.id = :project and i.project.name <> 'name1'",
            "i.project.id = 1",
            "i.status = WAITING",
            "i.label = 'ab'",
            "i.project.id in (0, 2)");

    private static final List<String> NOT_BY_KEY = List.of(
            "i.project.id = :project or i.assignee.id = :assignee",
            "i.views = 1 or i.views = 2 and i.project.id = :project",
            "i.project.id = :project and i.views = 1 or i.views = 2",
            "i.project.id = :project or i.project.id = :project_next",
            "not (i.project.id = :project and i.views > 0)",
            "i.project.id <> :project",
            "i.project.id >= :project",
            "i.project.id not in :project_list",
            "i.project.id in (:project, i.id)",
            "i.project.id = :project + 1",
            "i.project.id + 1 = :project",
            "i.project.id = i.id",
            "i.project is null",
            "i.assignee is null",
            "i.label is null",
            "i.label like :label",
            "i.title = :title",
            "coalesce(i.project.id, 0) = :project",
            "case when i.project.id = :project and i.views > 0 then 0 else 1 end = 1",
            "i.project.code = :code",
            "i.assignee.email = :email",
            "i.project.id in (select p.id from Project p where p.code = :code)",
            "i.project.id = :project and i.views < (select max(j.views) from Issue j)",
            "i.id = :id and exists (select 1 from Issue j where j.project.id = :project_next)");

    /** The selection with its joins, and what follows the condition. */
    private static final List<String> SHAPES = List.of(
            "select i from Issue i where %s order by i.id",
            "select i.id from Issue i where %s order by i.id",
            "select i.title from Issue i where %s order by i.id",
            "select i.id, i.title from Issue i where %s order by i.id",
            "select i.id from Issue i where %s order by i.views desc, i.id",
            "select i.id, i.project.id, i.status from Issue i where %s order by i.id",
            "select i.id, i.assignee.id from Issue i where %s order by i.id",
            "select i.label, i.token, i.title, i.views, i.stage from Issue i where %s order by i.id",
            "select count(*) from Issue i where %s",
            "select count(i.title), sum(i.views) from Issue i where %s",
            "select distinct i.views from Issue i where %s order by i.views",
            "select i.views, count(*) from Issue i where %s group by i.views order by i.views",
            "select i.id, p.name from Issue i join i.project p where %s order by i.id",
            "select i.id, a.name from Issue i left join i.assignee a where %s order by i.id",
            "select i, p from Issue i left join i.project p where %s order by i.id",
            "select i from Issue i left join fetch i.project where %s order by i.id");

    private static final List<String> JOINS = List.of(
            "select p.name, i.title from Project p left join Issue i on i.project.id = p.id where p.id = :project order by i.id",
            "select p.id, i.id from Project p left join Issue i on i.project.id = p.id and i.status = :status order by p.id, i.id",
            "select p.id, i.id from Project p left join Issue i on i.project.id = p.id and p.id = :project order by p.id, i.id",
            "select p.id, i.id from Project p left join Issue i on i.project.id = :project order by p.id, i.id",
            "select p.id from Project p left join Issue i on i.project.id = p.id where i.id is null and p.id in :project_list order by p.id",
            "select p.name, i.id from Project p right join Issue i on i.project.id = p.id and i.project.id = :project order by i.id",
            "select i.id, p.name from Issue i left join Project p on p.id = i.project.id and i.status = :status order by i.id",
            "select p.name, i.id from Project p, Issue i where i.project.id = p.id and p.id = :project order by i.id",
            "select p.id, i.id from Project p join Issue i on i.label = p.code where p.code = :code order by p.id, i.id",
            "select j.id, j.title from Issue i join Issue j on j.project.id = i.project.id where i.id = :id order by j.id",
            "select j.title from Issue i join Issue j on j.id = i.project.id where i.project.id = :project order by i.id",
            "select i.id, j.id from Issue i, Issue j where i.project.id = :project and j.project.id = :project_next order by i.id, j.id",
            "select p.name, (select count(*) from Issue i where i.project.id = p.id) from Project p where p.id = :project",
            "select p from Project p left join fetch p.issues where p.id = :project");

    private static final List<String> OF_PEOPLE = List.of(
            "select p from Person p where p.email = :email",
            "select p.id, p.name from Person p where lower(p.email) = lower(:email) order by p.id",
            "select p.name from Person p where p.email in :email_list order by p.id",
            "select p.id, b.name from Person p left join p.badge b where p.id = :person",
            "select b from Badge b where b.person.id = :person",
            "select p from Project p where p.code = :code");

    private KeyedQueries() {}

    /** @param issue the entity that stands for {@code Issue} */
    static List<KeyedQuery> random(Class<?> issue, KeyedValues values, Random random) {
        Stream.Builder<Stream<KeyedQuery>> all = Stream.builder();
        for (int i = 0; i < 10; i++) {
            // Each round has the first four, whose columns change most often.
            String condition = i < 4 ? BY_KEY.get(i) : Step.pick(i < 8 ? BY_KEY : NOT_BY_KEY, random);
            String text = on(issue, Step.pick(SHAPES, random).formatted(condition));
            Form form = random.nextInt(4) > 0 || text.contains("count(")
                    ? Form.LIST
                    : Step.pick(List.of(Form.PAGE, Form.RESULT_COUNT), random);
            all.add(KeyedQuery.forEachValue(form, text, values));
        }
        for (List<String> texts : List.of(JOINS, JOINS, OF_PEOPLE)) {
            all.add(KeyedQuery.forEachValue(Form.LIST, on(issue, Step.pick(texts, random)), values));
        }
        all.add(KeyedQuery.forEachValue(Form.FIND, issue.getSimpleName(), values));
        all.add(
                random.nextInt(4) == 0
                        ? KeyedQuery.forEachValue(Form.COLLECTION, "Project", values)
                        : KeyedQuery.forEachValue(Form.FIND, "Person", values));
        return all.build().flatMap(queries -> queries).distinct().toList();
    }

    private static String on(Class<?> issue, String text) {
        return text.replace(" Issue ", " " + issue.getSimpleName() + " ");
    }
}
