package io.concordcache.hibernate.differential;

import java.util.List;

/** The mappings under test. Each is small, so that random steps often meet the same rows. */
enum Model {
    SINGLE_TABLE(InheritanceEntities.Animal.class, InheritanceEntities.Cat.class, InheritanceEntities.Dog.class),
    JOINED(
            InheritanceEntities.Payment.class,
            InheritanceEntities.CardPayment.class,
            InheritanceEntities.CashPayment.class),
    TABLE_PER_CLASS(InheritanceEntities.Shape.class, InheritanceEntities.Disc.class, InheritanceEntities.Square.class),
    SECONDARY_TABLE(InheritanceEntities.Profile.class),
    SHARED_TABLE(
            InheritanceEntities.Article.class,
            InheritanceEntities.ArticleSummary.class,
            InheritanceEntities.ArticleView.class),
    ONE_TO_MANY(AssociationEntities.Team.class, AssociationEntities.Player.class),
    ORDERED(AssociationEntities.League.class, AssociationEntities.Club.class),
    MANY_TO_MANY(AssociationEntities.Student.class, AssociationEntities.Course.class),
    ONE_TO_ONE(AssociationEntities.Person.class, AssociationEntities.Passport.class),
    JOIN_COLUMN(AssociationEntities.Shelf.class, AssociationEntities.Book.class),
    ORPHANS(AssociationEntities.Cart.class, AssociationEntities.CartLine.class),
    ELEMENTS(AssociationEntities.Recipe.class),
    CASCADES(
            AssociationEntities.Forum.class,
            AssociationEntities.Topic.class,
            AssociationEntities.Reply.class,
            AssociationEntities.Bookmark.class),
    UNCACHED_PARENT(
            AssociationEntities.Drive.class, AssociationEntities.SharedDrive.class, AssociationEntities.Folder.class),
    SCHEMA_CASCADE(AssociationEntities.Project.class, AssociationEntities.Task.class),
    EMBEDDABLES(AttributeEntities.Seat.class, AttributeEntities.Draft.class),
    NATURAL_IDS(AttributeEntities.Account.class, AttributeEntities.Branch.class),
    GENERATED(AttributeEntities.Meter.class, AttributeEntities.Coupon.class, AttributeEntities.Voucher.class),
    ALTERED_VALUES(
            AttributeEntities.Price.class,
            AttributeEntities.Visit.class,
            AttributeEntities.Ticket.class,
            AttributeEntities.Alias.class),
    FORMULAS(AttributeEntities.Invoice.class, AttributeEntities.Charge.class),
    SOFT_DELETE(VisibilityEntities.Album.class, VisibilityEntities.Photo.class),
    RESTRICTIONS(VisibilityEntities.Shop.class, VisibilityEntities.Offer.class),
    RESTRICTED_TARGETS(VisibilityEntities.Wish.class, VisibilityEntities.Shop.class, VisibilityEntities.Offer.class),
    DELETED_TARGETS(VisibilityEntities.Frame.class, VisibilityEntities.Album.class, VisibilityEntities.Photo.class),
    FILTERS(VisibilityEntities.Inbox.class, VisibilityEntities.Mail.class, VisibilityEntities.Secret.class),
    TENANTS(VisibilityEntities.Tariff.class, VisibilityEntities.Contract.class);

    private final List<Class<?>> entities;

    Model(Class<?>... entities) {
        this.entities = List.of(entities);
    }

    List<Class<?>> entities() {
        return entities;
    }
}
