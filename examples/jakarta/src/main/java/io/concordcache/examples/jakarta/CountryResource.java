package io.concordcache.examples.jakarta;

import jakarta.enterprise.context.RequestScoped;
import jakarta.persistence.EntityManager;
import jakarta.persistence.PersistenceContext;
import jakarta.transaction.Transactional;
import jakarta.ws.rs.BadRequestException;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.NotFoundException;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.MediaType;
import java.util.List;
import java.util.stream.Collectors;

/** Serves cached entities, collections and queries. A change with {@code ?dryRun=true} is flushed and rolled back. */
@Path("countries")
@Produces(MediaType.TEXT_PLAIN)
@RequestScoped
@Transactional
public class CountryResource {
    @PersistenceContext
    EntityManager entities;

    @GET
    @Path("{code}")
    public String name(@PathParam("code") String code) {
        return find(code).name;
    }

    @GET
    @Path("{code}/cities")
    public String cities(@PathParam("code") String code) {
        return find(code).cities.stream().map(city -> city.name).sorted().collect(Collectors.joining(","));
    }

    @GET
    public String search(@QueryParam("prefix") @DefaultValue("") String prefix) {
        List<Country> found = entities.createQuery(
                        "select c from Country c where c.name like :name order by c.name", Country.class)
                .setParameter("name", prefix + "%")
                .setHint("org.hibernate.cacheable", true)
                .getResultList();
        return found.stream().map(country -> country.name).collect(Collectors.joining(","));
    }

    @PUT
    @Path("{code}")
    public void save(@PathParam("code") String code, @QueryParam("dryRun") boolean dryRun, String name) {
        Country country = entities.find(Country.class, code);
        if (country == null) {
            entities.persist(new Country(code, name));
        } else {
            country.name = name;
        }
        if (dryRun) {
            entities.flush();
            throw new BadRequestException("dry run: " + search(name));
        }
    }

    /** Adds a city, or moves it from another country. */
    @PUT
    @Path("{code}/cities")
    public void saveCity(@PathParam("code") String code, @QueryParam("dryRun") boolean dryRun, String name) {
        entities.merge(new City(name, find(code)));
        if (dryRun) {
            entities.flush();
            throw new BadRequestException("dry run: " + cities(code));
        }
    }

    /** Deletes with a bulk statement. */
    @DELETE
    @Path("{code}")
    public void delete(@PathParam("code") String code) {
        entities.createQuery("delete from Country c where c.code = :code")
                .setParameter("code", code)
                .executeUpdate();
    }

    private Country find(String code) {
        Country country = entities.find(Country.class, code);
        if (country == null) {
            throw new NotFoundException();
        }
        return country;
    }
}
