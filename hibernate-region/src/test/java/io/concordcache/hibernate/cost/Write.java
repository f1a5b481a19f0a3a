package io.concordcache.hibernate.cost;

import static io.concordcache.hibernate.cost.CostEntities.OWNERS;
import static io.concordcache.hibernate.cost.CostEntities.add;
import static io.concordcache.hibernate.cost.CostEntities.addPart;
import static io.concordcache.hibernate.cost.CostEntities.uuid;

import io.concordcache.hibernate.cost.CostEntities.Account;
import io.concordcache.hibernate.cost.CostEntities.Article;
import io.concordcache.hibernate.cost.CostEntities.Author;
import io.concordcache.hibernate.cost.CostEntities.Bolt;
import io.concordcache.hibernate.cost.CostEntities.Book;
import io.concordcache.hibernate.cost.CostEntities.Charge;
import io.concordcache.hibernate.cost.CostEntities.Counter;
import io.concordcache.hibernate.cost.CostEntities.Entry;
import io.concordcache.hibernate.cost.CostEntities.Folder;
import io.concordcache.hibernate.cost.CostEntities.Forum;
import io.concordcache.hibernate.cost.CostEntities.Headline;
import io.concordcache.hibernate.cost.CostEntities.Line;
import io.concordcache.hibernate.cost.CostEntities.Owner;
import io.concordcache.hibernate.cost.CostEntities.Part;
import io.concordcache.hibernate.cost.CostEntities.PartId;
import io.concordcache.hibernate.cost.CostEntities.Person;
import io.concordcache.hibernate.cost.CostEntities.Photo;
import io.concordcache.hibernate.cost.CostEntities.Quote;
import io.concordcache.hibernate.cost.CostEntities.Rate;
import io.concordcache.hibernate.cost.CostEntities.Refund;
import io.concordcache.hibernate.cost.CostEntities.Site;
import io.concordcache.hibernate.cost.CostEntities.Tag;
import io.concordcache.hibernate.cost.CostEntities.Task;
import io.concordcache.hibernate.cost.CostEntities.Token;
import io.concordcache.hibernate.cost.CostEntities.Topic;
import io.concordcache.hibernate.cost.CostEntities.Twice;
import jakarta.persistence.LockModeType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.LongStream;
import org.hibernate.Session;

/**
 * A write, and the page that it may change. Each has two owners of its own: {@code id} and {@code id + 1}.
 *
 * <p>Each kind of write has a constant here. {@code WriteCostContract} limits the selects that the write causes, on a
 * single node and on a client. {@code WriteSafeguardTest} removes the part of the soft lock that the write needs, and
 * expects a stale page.
 */
@SuppressWarnings("ImmutableEnumChecker") // the functions have no state
enum Write {
    EDIT_CHILD(Page.LINES, Safeguard.NONE, 0, (app, id) -> app.write(s -> s.find(Line.class, id).note = "x")),
    INSERT_CHILD(
            Page.LINES,
            Safeguard.KEYS,
            1,
            (app, id) -> app.write(s -> add(s, new Line(), id + OWNERS, line -> line.owner = s.find(Owner.class, id)))),
    MOVE_CHILD(
            Page.LINES,
            Safeguard.KEYS,
            2,
            (app, id) -> app.write(s -> s.find(Line.class, id).owner = s.find(Owner.class, id + 1))),
    DELETE_CHILD(Page.LINES, Safeguard.KEYS, 1, (app, id) -> app.write(s -> s.remove(s.find(Line.class, id)))),
    DELETE_UNLOADED_CHILD(
            Page.LINES, Safeguard.KEYS, 2, (app, id) -> app.write(s -> s.remove(s.getReference(Line.class, id)))),
    STATELESS_EDIT(
            Page.LINES,
            Safeguard.NONE,
            3,
            (app, id) -> app.stateless(Line.class, id, (s, row) -> {
                row.note = "x";
                s.update(row);
            })),
    STATELESS_MOVE(
            Page.LINES,
            Safeguard.KEYS,
            3,
            (app, id) -> app.stateless(Line.class, id, (s, row) -> {
                row.owner = app.detached(Owner.class, id + 1);
                s.update(row);
            })),
    STATELESS_DELETE(
            Page.LINES, Safeguard.KEYS, 2, (app, id) -> app.stateless(Line.class, id, (s, row) -> s.delete(row))),
    STATELESS_UPSERT(
            Page.ENTRIES,
            Safeguard.KEYS,
            3,
            (app, id) -> app.stateless(Entry.class, id, (s, row) -> {
                row.id += OWNERS;
                s.upsert(row);
            })),
    STATELESS_COLLECTION(
            Page.ALIASES,
            Safeguard.KEYS,
            3,
            (app, id) -> app.stateless(Account.class, id, (s, row) -> {
                row.aliases = new ArrayList<>(List.of("x"));
                s.update(row);
            })),
    STATELESS_NATURAL_ID(
            Page.LOGIN,
            Safeguard.KEYS,
            3,
            (app, id) -> app.stateless(Account.class, id, (s, row) -> {
                row.login = "x";
                row.aliases = new ArrayList<>();
                s.update(row);
            })),
    EDIT_MOVED_CHILD(
            Page.LINES,
            Safeguard.CHECKS,
            4,
            (app, id) -> app.overtaken(
                    Line.class,
                    id,
                    s -> s.find(Line.class, id).owner = s.find(Owner.class, id + 1),
                    (s, row) -> row.note = "x")),
    DELETE_MOVED_CHILD(
            Page.LINES,
            Safeguard.CHECKS,
            4,
            (app, id) -> app.overtaken(
                    Line.class,
                    id,
                    s -> s.find(Line.class, id).owner = s.find(Owner.class, id + 1),
                    (s, row) -> s.remove(row))),
    DELETE_CHILD_INSERTED_AFTER_SELECT(Page.LINES, Safeguard.CHECKS, 3, (app, id) -> {
        app.before(
                "delete from Line",
                id,
                s -> add(s, new Line(), id + OWNERS, line -> line.owner = s.find(Owner.class, id)));
        app.write(s -> s.remove(s.getReference(Line.class, id + OWNERS)));
    }),
    EDIT_EDITED_CHILD(
            Page.LINES,
            Safeguard.NONE,
            0,
            (app, id) ->
                    app.overtaken(Line.class, id, s -> s.find(Line.class, id).note = "y", (s, row) -> row.note = "x")),
    EDIT_BESIDE_NEW_SIBLING(
            Page.LINES,
            Safeguard.NONE,
            1,
            (app, id) -> app.overtaken(
                    Line.class,
                    id,
                    s -> add(s, new Line(), id + OWNERS, line -> line.owner = s.find(Owner.class, id)),
                    (s, row) -> row.note = "x")),
    EDIT_CHILD_OF_NATIVE_QUERY(
            Page.LINES,
            Safeguard.KEYS,
            4,
            (app, id) -> app.write(s ->
                    s.createNativeQuery("select id, note, owner_id + 1 owner_id from Line where id = " + id, Line.class)
                            .getSingleResult()
                            .note = "x")),
    STATELESS_EDIT_OF_MOVING_CHILD(Page.LINES, Safeguard.NEWER_ENTRIES, 6, (app, id) -> {
        app.before("update Line", id, s -> s.find(Line.class, id).owner = s.find(Owner.class, id + 1));
        app.stateless(Line.class, id, (s, row) -> s.update(row));
    }),
    BULK_UPDATE_OF_ANOTHER_TYPE(
            Page.LINES,
            Safeguard.NONE,
            0,
            (app, id) -> app.write(s -> s.createMutationQuery("update Site set note = 'x' where id = " + id)
                    .executeUpdate())),
    EVICT_ANOTHER_TYPE(
            Page.LINES, Safeguard.NONE, 0, (app, id) -> app.factory().getCache().evict(Site.class)),
    EDIT_BESIDE_RESTRICTION_AND_ORDER(
            Page.TASKS, Safeguard.NONE, 0, (app, id) -> app.write(s -> s.find(Task.class, id).note = "x")),
    HIDE_CHILD(Page.TASKS, Safeguard.KEYS, 1, (app, id) -> app.write(s -> s.find(Task.class, id).done = true)),
    REORDER_CHILD(Page.TASKS, Safeguard.KEYS, 1, (app, id) -> app.write(s -> s.find(Task.class, id).priority++)),
    REORDER_IN_SUPERCLASS_TABLE(
            Page.REFUNDS, Safeguard.KEYS, 2, (app, id) -> app.write(s -> s.find(Refund.class, id).note = "x")),
    DELETE_JOINED_CHILD(
            Page.REFUNDS, Safeguard.KEYS, 1, (app, id) -> app.write(s -> s.remove(s.find(Refund.class, id)))),
    EDIT_HIDDEN_CHILD_OF_FIXED_OWNER(
            Page.ENTRIES,
            Safeguard.CHECKS,
            2,
            (app, id) -> app.overtaken(
                    Entry.class, id, s -> s.find(Entry.class, id).done = true, (s, row) -> row.note = "x")),
    EDIT_BESIDE_FORMULA(
            Page.AUDIT, Safeguard.NONE, 1, (app, id) -> app.write(s -> s.find(Charge.class, id).note = "x")),
    BULK_UPDATE_BESIDE_FORMULA(
            Page.AUDIT,
            Safeguard.NONE,
            0,
            (app, id) -> app.write(
                    s -> s.createMutationQuery("update Charge set note = concat(note, ', level = 1') where id = " + id)
                            .executeUpdate())),
    EDIT_SUMMED_COLUMN(Page.INVOICE, Safeguard.KEYS, 2, (app, id) -> app.write(s -> s.find(Charge.class, id).amount++)),
    EDIT_LOOKED_UP_COLUMN(
            Page.INVOICE, Safeguard.KEYS, 3, (app, id) -> app.write(s -> s.find(Rate.class, id).factor++)),
    INSERT_WITH_MAPS_ID(
            Page.PARTS, Safeguard.KEYS, 1, (app, id) -> app.write(s -> addPart(s, s.find(Owner.class, id), 1))),
    MOVE_BETWEEN_COMPOSITE_KEYS(
            Page.BOLTS,
            Safeguard.KEYS,
            2,
            (app, id) -> app.write(s -> s.find(Bolt.class, id).part = s.find(Part.class, new PartId(0, id + 1)))),
    MOVE_BY_SECOND_MAPPING(
            Page.TWICE, Safeguard.KEYS, 2, (app, id) -> app.write(s -> s.find(Twice.class, id).ownerId++)),
    LINK_NEW_ELEMENT(
            Page.BOOKS,
            Safeguard.KEYS,
            1,
            (app, id) -> app.write(s -> s.find(Owner.class, id).books.add(add(s, new Book(), id + OWNERS)))),
    UNLINK_ELEMENT(
            Page.BOOKS,
            Safeguard.KEYS,
            1,
            (app, id) -> app.write(s -> s.find(Owner.class, id).books.remove(s.find(Book.class, id)))),
    MOVE_ELEMENT(
            Page.BOOKS,
            Safeguard.KEYS,
            2,
            (app, id) -> app.write(s -> {
                s.find(Owner.class, id).books.remove(s.find(Book.class, id));
                s.find(Owner.class, id + 1).books.add(s.find(Book.class, id));
            })),
    TAKE_ELEMENT_OF_ANOTHER_OWNER(
            Page.BOOKS,
            Safeguard.KEYS,
            3,
            (app, id) -> app.write(s -> s.find(Owner.class, id + 1).books.add(s.find(Book.class, id)))),
    DELETE_ELEMENT(Page.BOOKS, Safeguard.KEYS, 2, (app, id) -> app.write(s -> s.remove(s.find(Book.class, id)))),
    DELETE_TAKEN_ELEMENT(Page.BOOKS, Safeguard.CHECKS, 5, (app, id) -> {
        app.before(
                "delete from Book", id, s -> s.find(Owner.class, id + 1).books.add(s.find(Book.class, id)));
        app.write(s -> {
            Book book = s.find(Owner.class, id).books.iterator().next();
            s.detach(s.find(Owner.class, id));
            s.remove(book);
        });
    }),
    LINK_MANY_TO_MANY(
            Page.TAGGED,
            Safeguard.KEYS,
            3,
            (s, id) -> LongStream.range(0, 20)
                    .forEach(tag -> s.find(Owner.class, id).tags.add(s.find(Tag.class, tag))),
            (app, id) -> app.write(s -> s.find(Owner.class, id).tags.add(s.find(Tag.class, id + 1)))),
    UNLINK_MANY_TO_MANY(
            Page.TAGGED,
            Safeguard.KEYS,
            3,
            (app, id) -> app.write(s -> s.find(Owner.class, id).tags.remove(s.find(Tag.class, id)))),
    DROP_UNLOADED_LINKS(
            Page.TAGGED,
            Safeguard.KEYS,
            2,
            (app, id) -> app.write(s -> s.find(Owner.class, id).tags = new ArrayList<>())),
    CASCADE_WITHOUT_CHILDREN(
            Page.REPLY,
            Safeguard.NONE,
            2,
            (s, id) -> add(s, new Forum(), id + OWNERS),
            (app, id) -> app.write(s -> s.remove(s.find(Forum.class, id + OWNERS)))),
    CASCADE_TO_CHILDREN(Page.TOPIC, Safeguard.KEYS, 4, (app, id) -> app.write(s -> s.remove(s.find(Forum.class, id)))),
    CASCADE_TO_GRANDCHILDREN(
            Page.REPLY, Safeguard.KEYS, 4, (app, id) -> app.write(s -> s.remove(s.find(Forum.class, id)))),
    CASCADE_THROUGH_TREE(
            Page.FOLDER,
            Safeguard.KEYS,
            4,
            (s, id) -> s.find(Folder.class, id + 1).parent = s.find(Folder.class, id),
            (app, id) -> app.write(s -> s.remove(s.find(Folder.class, id)))),
    CASCADE_BY_MANY_FOREIGN_KEYS(
            Page.TICKET, Safeguard.KEYS, 4, (app, id) -> app.write(s -> s.remove(s.find(Person.class, id)))),
    SET_NULL(Page.BOOKMARK, Safeguard.KEYS, 3, (app, id) -> app.write(s -> s.remove(s.find(Site.class, id)))),
    CASCADE_TO_ARRIVING_CHILD(Page.TOPIC, Safeguard.NEWER_ENTRIES, 6, (app, id) -> {
        app.before("delete from Forum", id, s -> s.find(Topic.class, id + 1).forum = s.find(Forum.class, id));
        app.write(s -> s.remove(s.find(Forum.class, id)));
    }),
    CASCADE_BELOW_ARRIVING_CHILD(Page.REPLY, Safeguard.CHECKS, OWNERS + 5, (app, id) -> {
        app.before("delete from Forum", id, s -> s.find(Topic.class, id + 1).forum = s.find(Forum.class, id));
        app.write(s -> s.remove(s.find(Forum.class, id)));
    }),
    SOFT_DELETE_UNUSED_TARGET(
            Page.PHOTOS,
            Safeguard.NONE,
            2,
            (s, id) -> add(s, new Photo(), id + OWNERS),
            (app, id) -> app.write(s -> s.remove(s.find(Photo.class, id + OWNERS)))),
    SOFT_DELETE_TARGET(Page.PHOTOS, Safeguard.KEYS, 2, (app, id) -> app.write(s -> s.remove(s.find(Photo.class, id)))),
    SOFT_DELETE_BEFORE_NEW_REFERRER(Page.PHOTOS, Safeguard.NEWER_ENTRIES, 4, (app, id) -> {
        app.before("update Photo", id, s -> s.find(Owner.class, id + 1).photos.add(s.find(Photo.class, id)));
        app.write(s -> s.remove(s.find(Photo.class, id)));
    }),
    EDIT_BESIDE_NATURAL_ID(
            Page.LOGIN, Safeguard.NONE, 0, (app, id) -> app.write(s -> s.find(Account.class, id).note = "x")),
    OVERWRITE_NATURAL_ID(
            Page.LOGIN,
            Safeguard.CHECKS,
            3,
            (s, id) -> s.find(Account.class, id).login = "former",
            (app, id) -> app.overtaken(
                    Account.class, id, s -> s.find(Account.class, id).login = "user" + id, (s, row) -> row.note = "x")),
    EDIT_SOFT_DELETABLE(Page.PHOTO, Safeguard.KEYS, 0, (app, id) -> app.write(s -> s.find(Photo.class, id).note = "x")),
    EDIT_SOFT_DELETED(
            Page.PHOTO,
            Safeguard.CHECKS,
            3,
            (app, id) ->
                    app.overtaken(Photo.class, id, s -> s.remove(s.find(Photo.class, id)), (s, row) -> row.note = "x")),
    INSERT_MISSING_TARGET(
            Page.QUOTE,
            Safeguard.KEYS,
            2,
            (s, id) -> s.find(Quote.class, id).authorId = 1,
            (app, id) -> app.write(s -> s.persist(new Author()))),
    FORCE_INCREMENT(
            Page.COUNTER,
            Safeguard.KEYS,
            2,
            (app, id) -> app.write(s -> s.lock(s.find(Counter.class, id), LockModeType.OPTIMISTIC_FORCE_INCREMENT))),
    EDIT_SECOND_ENTITY(
            Page.HEADLINE, Safeguard.KEYS, 2, (app, id) -> app.write(s -> s.find(Article.class, id).note = "x")),
    UNDO_OWN_EDIT_BY_SECOND_ENTITY(
            Page.HEADLINE,
            Safeguard.NONE,
            2,
            (app, id) -> app.write(s -> {
                Article article = s.find(Article.class, id);
                s.find(Headline.class, id).note = "x";
                s.flush();
                article.body = "x";
            })),
    EDIT_UUID_THAT_IGNORES_CASE(
            Page.TOKEN, Safeguard.KEYS, 2, (app, id) -> app.write(s -> s.find(Token.class, uuid(id)).uses++)),
    BULK_UPDATE_OF_SUMMED_COLUMN(
            Page.INVOICE,
            Safeguard.ROLES,
            OWNERS,
            (app, id) ->
                    app.write(s -> s.createMutationQuery("update Charge set note = 'x', amount = 7 where id = " + id)
                            .executeUpdate()));

    /** The part of a soft lock without which the page would be stale. */
    enum Safeguard {
        NONE,
        KEYS,
        CHECKS,
        NEWER_ENTRIES,
        ROLES
    }

    final Page page;
    final Safeguard safeguard;

    /** For the write and for reading all owners again, beyond the selects of warm pages. It includes those of a concurrent transaction. */
    final int maxSelects;

    final BiConsumer<Session, Long> preparation;
    final BiConsumer<Application, Long> action;

    Write(Page page, Safeguard safeguard, int maxSelects, BiConsumer<Application, Long> action) {
        this(page, safeguard, maxSelects, (session, id) -> {}, action);
    }

    Write(
            Page page,
            Safeguard safeguard,
            int maxSelects,
            BiConsumer<Session, Long> preparation,
            BiConsumer<Application, Long> action) {
        this.page = page;
        this.safeguard = safeguard;
        this.maxSelects = maxSelects;
        this.preparation = preparation;
        this.action = action;
    }

    long id() {
        return 2L * ordinal();
    }
}
