package io.concordcache.examples.sessions;

import jakarta.servlet.http.HttpSession;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

/** Stores attributes in the user's session. Unauthenticated users get Spring Security's default login page. */
@SpringBootApplication
@RestController
public class Application {
    /** Starts the application and prints its port. */
    public static void main(String[] args) {
        var application = SpringApplication.run(Application.class, args);
        System.out.println("serving " + application.getEnvironment().getProperty("local.server.port"));
    }

    @GetMapping("/remember/{name}/{value}")
    String remember(@PathVariable("name") String name, @PathVariable("value") String value, HttpSession session) {
        session.setAttribute(name, value);
        return value;
    }

    @GetMapping("/remembered")
    Map<String, String> remembered(HttpSession session) {
        Map<String, String> all = new TreeMap<>();
        session.getAttributeNames().asIterator().forEachRemaining(name -> {
            if (session.getAttribute(name) instanceof String value) {
                all.put(name, value);
            }
        });
        return all;
    }
}
