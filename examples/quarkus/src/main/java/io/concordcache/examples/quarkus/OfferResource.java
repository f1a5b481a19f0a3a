package io.concordcache.examples.quarkus;

import io.smallrye.common.annotation.NonBlocking;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Inject;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;

/** Serves offers on the event loop. */
@Path("offers")
@Produces(MediaType.TEXT_PLAIN)
public class OfferResource {
    private final AtomicInteger visits = new AtomicInteger();

    @Inject
    Offers offers;

    @Inject
    Visitor visitor;

    @GET
    @Path("{name}/{item}")
    public Uni<String> offer(@PathParam("name") String name, @PathParam("item") String item) {
        visit(name);
        return offers.offer(item).map(this::respond);
    }

    @GET
    @Path("{name}/{item}/stage")
    public CompletionStage<String> offerAsStage(@PathParam("name") String name, @PathParam("item") String item) {
        visit(name);
        return offers.offerAsStage(item).thenApply(this::respond);
    }

    @PUT
    @Path("{name}/{item}")
    public Uni<String> replace(@PathParam("name") String name, @PathParam("item") String item) {
        visit(name);
        return offers.replace(item, "sold out").map(this::respond);
    }

    @DELETE
    @Path("{name}/{item}")
    public Uni<String> withdraw(@PathParam("name") String name, @PathParam("item") String item) {
        visit(name);
        return offers.withdraw(item).map(this::respond);
    }

    @DELETE
    @Path("{name}")
    public Uni<String> withdrawAll(@PathParam("name") String name) {
        visit(name);
        return offers.withdrawAll().map(this::respond);
    }

    @GET
    @NonBlocking
    public int visits() {
        return visits.get();
    }

    private void visit(String name) {
        visits.incrementAndGet();
        visitor.setName(name);
    }

    private String respond(String result) {
        return result + ", for " + offers.describeCaller();
    }
}
