package io.concordcache.hibernate.differential;

import io.concordcache.hibernate.Databases;
import java.lang.reflect.Field;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.hibernate.SessionFactory;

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
    TENANTS(VisibilityEntities.Tariff.class, VisibilityEntities.Contract.class),
    BAGS(AssociationEntities.Post.class, AssociationEntities.Label.class),
    MUTABLE_VALUES(AttributeEntities.Scan.class),
    UNIQUE_KEY(AssociationEntities.Customer.class, AssociationEntities.Card.class),
    NOT_SERIALIZABLE(ConversionEntities.Exam.class, ConversionEntities.Essay.class),
    COLLECTION_OWNERS(ConversionEntities.Treaty.class, ConversionEntities.Gift.class),
    ROUNDED_VALUES(ConversionEntities.Shift.class, ConversionEntities.Sample.class),
    DERIVED_CLASS(ConversionEntities.Parcel.class, ConversionEntities.HeavyParcel.class),
    TIME_IDS(ConversionEntities.Holiday.class, ConversionEntities.Meeting.class),
    OMITTED_FIELDS(SerializedEntities.Product.class),
    INHERITED_ID(SerializedEntities.Berth.class),
    TEMPORAL(HistoryEntities.Policy.class),
    AUDITED(HistoryEntities.Ledger.class),
    RESOLVED_FILTER(ComputedEntities.Desk.class, ComputedEntities.Memo.class),
    SUBQUERY_FILTER(ComputedEntities.Dossier.class, ComputedEntities.Permit.class),
    VIEWS(ComputedEntities.Stock.class, ComputedEntities.Booking.class, ComputedEntities.Supply.class),
    TRIGGERS(ComputedEntities.Deposit.class, ComputedEntities.Total.class, ComputedEntities.Tally.class),
    OWN_TRIGGERS(ComputedEntities.Sheet.class);

    private final List<Class<?>> entities;

    Model(Class<?>... entities) {
        this.entities = List.of(entities);
    }

    /** Returns the models that consist of their mapping alone. */
    static Stream<Model> plain() {
        return Stream.of(values()).filter(model -> !model.isComputed());
    }

    /** Returns whether it has {@link ComputedEntities}. Such a model runs in {@link QueryDifferentialContract} only. */
    boolean isComputed() {
        return compareTo(RESOLVED_FILTER) >= 0;
    }

    boolean hasFilters() {
        return this == FILTERS || this == RESOLVED_FILTER || this == SUBQUERY_FILTER;
    }

    List<Class<?>> entities() {
        return entities;
    }

    List<Field> joinableFields() {
        return entities.stream()
                .flatMap(type -> Attributes.fields(type).stream())
                .filter(Attributes::isJoinable)
                .distinct()
                .toList();
    }

    boolean hasHistory() {
        return this == TEMPORAL || this == AUDITED;
    }

    /** Returns whether the running version of Hibernate has this mapping. */
    boolean isSupported() {
        return !hasHistory()
                || Model.class.getResource("/org/hibernate/temporal/spi/ChangesetIdentifierSupplier.class") != null;
    }

    /** Returns whether the model is about what may be cached at all. Such a model may have no hits, and runs on a single node only. */
    boolean testsCacheability() {
        return EnumSet.range(UNIQUE_KEY, AUDITED).contains(this);
    }

    /** Returns new, mutable settings that all session factories on this database must share. */
    Map<String, Object> databaseSettings(String url) {
        Map<String, Object> settings = new HashMap<>(Map.of("hibernate.connection.url", url));
        // By default Hibernate only logs a rejected constraint, and the test would run on another schema than the model
        // has.
        // On PostgreSQL, Hibernate 8 would halt in each truncation, where it creates its existing tenant policies
        // again.
        // It also tries to truncate a mapped view.
        settings.put(
                "hibernate.hbm2ddl.halt_on_error",
                String.valueOf(url.matches("jdbc:(mysql|mariadb):.*") && this != VIEWS));
        if (hasHistory()) {
            settings.put(History.SETTING, new History());
        }
        return settings;
    }

    /** Creates the tables in an empty database, and returns its only session factory. */
    SessionFactory open(String url, Map<String, ?> cacheSettings) {
        Map<String, Object> settings = databaseSettings(url);
        settings.putAll(cacheSettings);
        settings.put("hibernate.hbm2ddl.auto", "create-only");
        return new Databases().open(settings, entities.toArray(Class<?>[]::new));
    }
}
