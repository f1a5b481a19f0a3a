package io.concordcache.examples.quarkus;

import jakarta.enterprise.context.RequestScoped;

/** The caller of the current request. */
@RequestScoped
public class Visitor {
    private volatile String name = "nobody";

    public String name() {
        return name;
    }

    public void setName(String name) {
        this.name = name;
    }
}
