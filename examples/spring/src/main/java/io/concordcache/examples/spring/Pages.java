package io.concordcache.examples.spring;

import jakarta.servlet.http.HttpSession;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

/** HTTP endpoints that use the method cache, the second-level cache and the session. */
@RestController
class Pages {
    private final Quotes quotes;
    private final Countries countries;

    Pages(Quotes quotes, Countries countries) {
        this.quotes = quotes;
        this.countries = countries;
    }

    @GetMapping("/quotes/{item}")
    Quote quote(@PathVariable("item") String item) {
        return quotes.quote(item);
    }

    @GetMapping("/visits")
    int visits(HttpSession session) {
        int visits = session.getAttribute("visits") instanceof Integer before ? before + 1 : 1;
        session.setAttribute("visits", visits);
        return visits;
    }

    @GetMapping("/countries/{code}")
    String country(@PathVariable("code") String code) {
        return countries
                .findById(code)
                .map(country -> country.name)
                .orElseThrow(() -> new ResponseStatusException(HttpStatus.NOT_FOUND));
    }
}
