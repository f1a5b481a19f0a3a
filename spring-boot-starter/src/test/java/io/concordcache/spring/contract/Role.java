package io.concordcache.spring.contract;

import java.io.IOException;
import java.util.function.Consumer;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** An application's role in a cluster of three. */
public enum Role {
    MEMBER,
    CLIENT;

    /** Starts the other members, and gives the test the application with the properties of this role. */
    public void run(ApplicationContextRunner application, Consumer<ApplicationContextRunner> test) throws IOException {
        try (Cluster cluster = new Cluster(3)) {
            test.accept(application.withPropertyValues((this == MEMBER
                            ? cluster.start(1, 2).asMember()
                            : cluster.start(0, 1, 2).awaitServing().asClient())
                    .toArray(String[]::new)));
        }
    }
}
