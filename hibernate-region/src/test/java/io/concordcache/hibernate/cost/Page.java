package io.concordcache.hibernate.cost;

import static io.concordcache.hibernate.cost.CostEntities.uuid;

import io.concordcache.hibernate.cost.CostEntities.Account;
import io.concordcache.hibernate.cost.CostEntities.Audit;
import io.concordcache.hibernate.cost.CostEntities.Bookmark;
import io.concordcache.hibernate.cost.CostEntities.Counter;
import io.concordcache.hibernate.cost.CostEntities.Folder;
import io.concordcache.hibernate.cost.CostEntities.Headline;
import io.concordcache.hibernate.cost.CostEntities.Invoice;
import io.concordcache.hibernate.cost.CostEntities.Owner;
import io.concordcache.hibernate.cost.CostEntities.Part;
import io.concordcache.hibernate.cost.CostEntities.PartId;
import io.concordcache.hibernate.cost.CostEntities.Photo;
import io.concordcache.hibernate.cost.CostEntities.Quote;
import io.concordcache.hibernate.cost.CostEntities.Reply;
import io.concordcache.hibernate.cost.CostEntities.Tag;
import io.concordcache.hibernate.cost.CostEntities.Ticket;
import io.concordcache.hibernate.cost.CostEntities.Token;
import io.concordcache.hibernate.cost.CostEntities.Topic;
import jakarta.persistence.EntityNotFoundException;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.function.BiFunction;
import org.hibernate.ObjectNotFoundException;
import org.hibernate.Session;

/** What a request reads for one owner. */
@SuppressWarnings("ImmutableEnumChecker") // the functions have no state
enum Page {
    LINES("Owner.lines", (session, id) -> sorted(session.find(Owner.class, id).lines)),
    ENTRIES("Owner.entries", (session, id) -> sorted(session.find(Owner.class, id).entries)),
    PARTS("Owner.parts", (session, id) -> sorted(session.find(Owner.class, id).parts)),
    TWICE("Owner.twice", (session, id) -> sorted(session.find(Owner.class, id).twice)),
    BOOKS("Owner.books", (session, id) -> sorted(session.find(Owner.class, id).books)),
    PHOTOS("Owner.photos", (session, id) -> sorted(session.find(Owner.class, id).photos)),
    TASKS("Owner.tasks", (session, id) -> session.find(Owner.class, id).tasks),
    REFUNDS("Owner.refunds", (session, id) -> session.find(Owner.class, id).refunds),

    BOLTS("Part.bolts", (session, id) -> sorted(session.find(Part.class, new PartId(0, id)).bolts)),
    TAGGED("Tag.owners", (session, id) -> sorted(session.find(Tag.class, id).owners)),
    INVOICE(
            "Invoice",
            (session, id) -> session.find(Invoice.class, id).total + " " + session.find(Invoice.class, id).factor),
    AUDIT("Audit", (session, id) -> session.find(Audit.class, id).worst),
    PHOTO("Photo", (session, id) -> session.find(Photo.class, id)),
    TICKET("Ticket", (session, id) -> session.find(Ticket.class, id)),
    TOPIC("Topic", (session, id) -> session.find(Topic.class, id)),
    REPLY("Reply", (session, id) -> session.find(Reply.class, id)),
    BOOKMARK("Bookmark", (session, id) -> session.find(Bookmark.class, id).site != null),
    FOLDER("Folder", (session, id) -> session.find(Folder.class, id)),
    QUOTE("Quote", (session, id) -> session.find(Quote.class, id).author != null),
    COUNTER("Counter", (session, id) -> session.find(Counter.class, id).version),
    HEADLINE("Headline", (session, id) -> session.find(Headline.class, id)),
    @SuppressWarnings("deprecation") // Hibernate 6.6 has no alternative
    LOGIN("Account", (session, id) -> session.bySimpleNaturalId(Account.class).load("user" + id) != null),
    ALIASES("Account.aliases", (session, id) -> sorted(session.find(Account.class, id).aliases)),
    TOKEN("Token", (session, id) -> session.find(Token.class, uuid(id).toUpperCase(Locale.ROOT)).uses);

    private final String role;
    private final BiFunction<Session, Long, Object> content;

    Page(String role, BiFunction<Session, Long, Object> content) {
        this.role = role;
        this.content = content;
    }

    /** Returns the role that the page shows, without its package. */
    String role() {
        return role;
    }

    String read(Session session, long id) {
        try {
            return String.valueOf(content.apply(session, id));
        } catch (ObjectNotFoundException | EntityNotFoundException e) {
            return "refers to a missing row";
        }
    }

    private static List<String> sorted(Collection<?> elements) {
        return elements.stream().map(String::valueOf).sorted().toList();
    }
}
