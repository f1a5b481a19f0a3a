package io.concordcache.quarkus.shop;

import jakarta.persistence.EntityManager;
import jakarta.persistence.PersistenceContext;
import jakarta.transaction.Transactional;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import org.hibernate.SessionFactory;

/** One product in each of two persistence units. */
@Path("/")
@Transactional
public class ShopResource {
    @PersistenceContext
    EntityManager main;

    @PersistenceContext(unitName = "archive")
    EntityManager archive;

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
    @Path("{unit}/hits")
    public long hits(@PathParam("unit") String unit) {
        var statistics = unit(unit)
                .getEntityManagerFactory()
                .unwrap(SessionFactory.class)
                .getStatistics();
        return statistics.getSecondLevelCacheHitCount() + statistics.getQueryCacheHitCount();
    }
}
