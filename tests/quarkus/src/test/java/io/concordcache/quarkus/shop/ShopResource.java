package io.concordcache.quarkus.shop;

import jakarta.inject.Inject;
import jakarta.inject.Named;
import jakarta.persistence.EntityManager;
import jakarta.persistence.PersistenceContext;
import jakarta.transaction.Transactional;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.hibernate.SessionFactory;

/** One product in each of two persistence units. */
@Path("/")
@Transactional
public class ShopResource {
    @PersistenceContext
    EntityManager main;

    @PersistenceContext(unitName = "archive")
    EntityManager archive;

    @Inject
    DataSource mainSource;

    @Inject
    @Named("archive")
    DataSource archiveSource;

    private EntityManager unit(String name) {
        return name.equals("main") ? main : archive;
    }

    @POST
    @Path("{unit}/merge/{name}")
    public void merge(@PathParam("unit") String unit, @PathParam("name") String name) {
        Product product = new Product();
        product.name = name;
        unit(unit).merge(product);
        unit(unit).merge(new Currency());
    }

    @POST
    @Path("{unit}/native/{name}")
    public void update(@PathParam("unit") String unit, @PathParam("name") String name) {
        unit(unit)
                .createNativeQuery("update Product set name = ?1")
                .setParameter(1, name)
                .executeUpdate();
    }

    @POST
    @Path("{unit}/jdbc/{name}")
    public void updateInTransaction(@PathParam("unit") String unit, @PathParam("name") String name)
            throws SQLException {
        updateByJdbc(unit, name);
    }

    private void updateByJdbc(String unit, String name) throws SQLException {
        try (Connection connection = (unit.equals("main") ? mainSource : archiveSource).getConnection();
                PreparedStatement update = connection.prepareStatement("update Product set name = ? where id = 1")) {
            update.setString(1, name);
            update.executeUpdate();
        }
    }

    @POST
    @Path("{unit}/auto-commit/{name}")
    @Transactional(Transactional.TxType.NEVER)
    public void updateInAutoCommit(@PathParam("unit") String unit, @PathParam("name") String name) throws SQLException {
        updateByJdbc(unit, name);
    }

    @POST
    @Path("{unit}/read")
    public String read(@PathParam("unit") String unit) {
        EntityManager entities = unit(unit);
        return String.join(
                ", ",
                entities.find(Product.class, 1L).label(),
                entities.createQuery("select p.name from Product p", String.class)
                        .setHint("org.hibernate.cacheable", true)
                        .getSingleResult(),
                entities.find(Currency.class, "EUR").name);
    }

    @POST
    @Path("note/write/{text}")
    public void writeNote(@PathParam("text") String text) {
        Note note = new Note();
        note.text = text;
        main.merge(note);
    }

    @POST
    @Path("note/show")
    public String showNote() {
        return main.find(Note.class, 1L).text + ", "
                + main.createQuery("select n.text from Note n", String.class).getSingleResult();
    }

    @POST
    @Path("{unit}/hits")
    public long hits(@PathParam("unit") String unit) {
        var statistics = unit(unit)
                .getEntityManagerFactory()
                .unwrap(SessionFactory.class)
                .getStatistics();
        return statistics.getSecondLevelCacheHitCount() + statistics.getQueryCacheHitCount();
    }
}
