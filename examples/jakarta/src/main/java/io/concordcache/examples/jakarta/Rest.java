package io.concordcache.examples.jakarta;

import jakarta.ws.rs.ApplicationPath;
import jakarta.ws.rs.core.Application;

/** Sets the root path of the REST resources. */
@ApplicationPath("/")
public class Rest extends Application {}
