package io.concordcache.hibernate.differential;

import io.concordcache.raft.fuzz.Rotation;
import java.util.List;
import java.util.stream.Stream;

/** The mappings for interleaved transactions: some of their own, and each {@link Model} in which a row has dependents. */
enum InterleavedModel {
    UNVERSIONED(InterleavingEntities.Basket.class, InterleavingEntities.Fruit.class),
    DYNAMIC_UPDATE(InterleavingEntities.Printer.class, InterleavingEntities.Job.class),
    UNCACHED_ORDERED(InterleavingEntities.Race.class, InterleavingEntities.Runner.class),
    COMPOSITE_KEYS(InterleavingEntities.Hall.class, InterleavingEntities.Chair.class),
    DERIVED_KEYS(InterleavingEntities.Poem.class, InterleavingEntities.Verse.class),
    NESTED_CASCADES(
            InterleavingEntities.Country.class, InterleavingEntities.City.class, InterleavingEntities.Street.class),
    INVERSE_BAGS(InterleavingEntities.Film.class, InterleavingEntities.Genre.class),
    HIDDEN_ELEMENTS(InterleavingEntities.Playlist.class, InterleavingEntities.Song.class),
    DELETED_ELEMENTS(InterleavingEntities.Board.class, InterleavingEntities.Notice.class),
    VERSIONED_JOIN_COLUMN(InterleavingEntities.Train.class, InterleavingEntities.Wagon.class),
    TWO_OWNING_SIDES(InterleavingEntities.Harbor.class, InterleavingEntities.Boat.class),
    JOINED_ELEMENTS(
            InterleavingEntities.Garage.class, InterleavingEntities.Truck.class, InterleavingEntities.Vehicle.class),
    CASCADING_TREE(InterleavingEntities.Twig.class),
    UNCACHED_MIDDLE(
            InterleavingEntities.Estate.class, InterleavingEntities.House.class, InterleavingEntities.Room.class),
    INDEXED_LINKS(InterleavingEntities.Tour.class, InterleavingEntities.Sight.class),
    SECOND_WRITER(
            InterleavingEntities.Choir.class, InterleavingEntities.Singer.class, InterleavingEntities.SingerRow.class),
    JOIN_TABLE(InterleavingEntities.Desk.class, InterleavingEntities.Clerk.class),
    SHARED_TABLE(Model.SHARED_TABLE),
    ONE_TO_MANY(Model.ONE_TO_MANY),
    ORDERED(Model.ORDERED),
    MANY_TO_MANY(Model.MANY_TO_MANY),
    ONE_TO_ONE(Model.ONE_TO_ONE),
    JOIN_COLUMN(Model.JOIN_COLUMN),
    ORPHANS(Model.ORPHANS),
    ELEMENTS(Model.ELEMENTS),
    CASCADES(Model.CASCADES),
    UNCACHED_PARENT(Model.UNCACHED_PARENT),
    SCHEMA_CASCADE(Model.SCHEMA_CASCADE),
    FORMULAS(Model.FORMULAS),
    SOFT_DELETE(Model.SOFT_DELETE),
    RESTRICTIONS(Model.RESTRICTIONS),
    RESTRICTED_TARGETS(Model.RESTRICTED_TARGETS),
    DELETED_TARGETS(Model.DELETED_TARGETS),
    BAGS(Model.BAGS);

    private final List<Class<?>> entities;

    InterleavedModel(Class<?>... entities) {
        this.entities = List.of(entities);
    }

    InterleavedModel(Model model) {
        entities = model.entities();
    }

    /** Returns the mappings that one of several setups runs. */
    static Stream<InterleavedModel> selected(int setup, int setups) {
        return Rotation.share(List.of(values()), setup, setups).stream()
                .filter(model -> model.name().matches(System.getProperty("interleaved.models", ".*")));
    }

    List<Class<?>> entities() {
        return entities;
    }
}
