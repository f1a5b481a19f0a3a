package io.concordcache.examples.jakarta;

import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.transaction.Transactional;
import jakarta.transaction.UserTransaction;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.NotFoundException;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import java.util.ArrayList;
import java.util.List;

/**
 * Serves prices. An update such as {@code tea=3,milk=2} reads each price back after writing it, and returns those
 * values. Its path selects the kind of transaction and the cache annotation.
 */
@Path("prices")
@Produces(MediaType.TEXT_PLAIN)
@RequestScoped
public class PriceResource {
    @Inject
    Prices prices;

    @Inject
    UserTransaction transaction;

    @GET
    @Path("{product}")
    public int price(@PathParam("product") String product) {
        return prices.price(product);
    }

    @PUT
    @Path("container/{action}")
    @Transactional
    public String updateInContainerTransaction(@PathParam("action") String action, String changes) {
        return update(action, changes);
    }

    @PUT
    @Path("user/{action}")
    public String updateInUserTransaction(@PathParam("action") String action, String changes) throws Exception {
        transaction.begin();
        String result;
        try {
            result = update(action, changes);
        } catch (RuntimeException e) {
            transaction.rollback();
            throw e;
        }
        transaction.commit();
        return result;
    }

    /** Without a surrounding transaction, each change has its own. */
    @PUT
    @Path("each/{action}")
    public String update(@PathParam("action") String action, String changes) {
        List<String> results = new ArrayList<>();
        for (String change : changes.split(",", -1)) {
            String[] parts = change.split("=", 2);
            String product = parts[0];
            int price = Integer.parseInt(parts[1]);
            switch (action) {
                case "put" -> prices.writeAndPut(product, price);
                case "remove" -> prices.writeAndRemove(product, price);
                case "clear" -> prices.writeAndClear(product, price);
                default -> throw new NotFoundException();
            }
            results.add(product + "=" + prices.price(product));
        }
        return String.join(",", results);
    }
}
