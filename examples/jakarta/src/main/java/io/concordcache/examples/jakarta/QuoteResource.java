package io.concordcache.examples.jakarta;

import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import java.sql.Timestamp;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Serves quotes. */
@Path("quotes")
@Produces(MediaType.TEXT_PLAIN)
@RequestScoped
public class QuoteResource {
    @Inject
    Quotes quotes;

    /** Lists the kinds of quotes, without using a cache. */
    @GET
    public String index() {
        return "items,background,baskets,deliveries";
    }

    @GET
    @Path("items/{item}")
    public String item(@PathParam("item") String item) {
        return quotes.forItem(item).toString();
    }

    /** Calls the service on a thread that the container does not manage. */
    @GET
    @Path("background/{item}")
    public String itemInBackground(@PathParam("item") String item) throws Exception {
        return CompletableFuture.supplyAsync(() -> quotes.forItem(item))
                .get(1, TimeUnit.MINUTES)
                .toString();
    }

    @DELETE
    @Path("items/{item}")
    public void forgetItem(@PathParam("item") String item) {
        quotes.forgetItem(item);
    }

    @GET
    @Path("baskets/{item}/{quantity}")
    public String basket(@PathParam("item") String item, @PathParam("quantity") int quantity) {
        return quotes.forBasket(new Basket(item, quantity)).toString();
    }

    @DELETE
    @Path("baskets/{item}/{quantity}")
    public void forgetBasket(@PathParam("item") String item, @PathParam("quantity") int quantity) {
        quotes.forgetBasket(new Basket(item, quantity));
    }

    @GET
    @Path("deliveries/{time}")
    public String delivery(@PathParam("time") String time) {
        return quotes.forDelivery(Timestamp.from(Instant.parse(time))).toString();
    }
}
