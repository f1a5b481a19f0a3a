package io.concordcache.examples.jakarta.ejb;

import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import java.util.concurrent.TimeUnit;

/** Serves prices through an asynchronous enterprise bean. */
@Path("jobs/{product}")
@Produces(MediaType.TEXT_PLAIN)
@RequestScoped
public class PriceJobResource {
    @Inject
    PriceJobs jobs;

    @GET
    public int price(@PathParam("product") String product) throws Exception {
        return jobs.price(product).get(1, TimeUnit.MINUTES);
    }

    @PUT
    public int update(@PathParam("product") String product, String price) throws Exception {
        return jobs.update(product, Integer.parseInt(price)).get(1, TimeUnit.MINUTES);
    }
}
