package io.concordcache.examples.sessions;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.spring.session.ConcordSessionRepository;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.SpringApplication;

class SingleInstanceTest {
    @Test
    @Timeout(120)
    void aRequestStoresItsSessionInConcord() throws Exception {
        try (var application = SpringApplication.run(Application.class)) {
            String port = application.getEnvironment().getProperty("local.server.port");
            String user = Base64.getEncoder().encodeToString("ann:secret".getBytes(StandardCharsets.UTF_8));
            HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/remember/cart/tea"))
                    .header("Authorization", "Basic " + user)
                    .build();
            HttpResponse<String> response =
                    HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());

            String cookie =
                    response.headers().firstValue("Set-Cookie").orElseThrow().replaceAll("^SESSION=|;.*", "");
            String id = new String(Base64.getDecoder().decode(cookie), StandardCharsets.UTF_8);
            String cart = application
                    .getBean(ConcordSessionRepository.class)
                    .findById(id)
                    .getAttribute("cart");
            assertThat(cart).isEqualTo("tea");
        }
    }
}
