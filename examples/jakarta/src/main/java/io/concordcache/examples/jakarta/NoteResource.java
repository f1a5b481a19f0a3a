package io.concordcache.examples.jakarta;

import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.NotFoundException;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.Caching;
import javax.cache.configuration.MutableConfiguration;

/** Keeps notes in plain JCache. The injected cache manager and the provider's default one have the same caches. */
@Path("notes")
@Produces(MediaType.TEXT_PLAIN)
@RequestScoped
public class NoteResource {
    /** A server may have a provider of its own. */
    private static final String PROVIDER = "io.concordcache.jcache.ConcordCachingProvider";

    @Inject
    CacheManager injected;

    @GET
    @Path("{key}")
    public String read(@PathParam("key") String key) {
        String note =
                notes(Caching.getCachingProvider(PROVIDER).getCacheManager()).get(key);
        if (note == null) {
            throw new NotFoundException();
        }
        return note;
    }

    @PUT
    @Path("{key}")
    public void write(@PathParam("key") String key, String note) {
        notes(injected).put(key, note);
    }

    @DELETE
    @Path("{key}")
    public void remove(@PathParam("key") String key) {
        notes(injected).remove(key);
    }

    private static synchronized Cache<String, String> notes(CacheManager manager) {
        Cache<String, String> notes = manager.getCache("notes");
        return notes != null ? notes : manager.createCache("notes", new MutableConfiguration<String, String>());
    }
}
