package io.concordcache.examples.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;

/** The example with exactly the properties that the manual shows. */
final class ManualApplication {
    private static final Pattern BLOCK = Pattern.compile("```yaml\n(.*?)```", Pattern.DOTALL);

    private ManualApplication() {}

    /** Returns the first {@code application.yml} after a heading of the guide, as properties. */
    private static Map<String, String> properties(String heading) throws IOException {
        String page = Files.readString(
                Path.of("").toAbsolutePath().getParent().getParent().resolve("docs/spring-boot.md"));
        assertThat(page).contains(heading);
        String section = page.substring(page.indexOf(heading));
        String yaml = BLOCK.matcher(section).results().findFirst().orElseThrow().group(1);
        Map<String, String> properties = new TreeMap<>();
        for (PropertySource<?> source : new YamlPropertySourceLoader()
                .load("manual", new ByteArrayResource(yaml.getBytes(StandardCharsets.UTF_8)))) {
            for (String name : ((EnumerablePropertySource<?>) source).getPropertyNames()) {
                properties.put(name, String.valueOf(source.getProperty(name)));
            }
        }
        assertThat(properties).containsEntry("concord.hibernate.enabled", "true");
        return properties;
    }

    /** Starts the application with its own database, extra beans, and properties that override the manual's. */
    static ConfigurableApplicationContext start(Map<String, String> more, Class<?>... beans) throws IOException {
        return run(properties("## Set a TTL"), more, beans);
    }

    /** Like {@link #start}, with the guide's properties for a client of these servers. */
    static ConfigurableApplicationContext startClient(String servers, Map<String, String> more) throws IOException {
        Map<String, String> properties = properties("### Connect the instances");
        assertThat(properties).containsEntry("concord.servers", "127.0.0.1:7800");
        properties.put("concord.servers", servers);
        return run(properties, more);
    }

    private static ConfigurableApplicationContext run(
            Map<String, String> properties, Map<String, String> more, Class<?>... beans) {
        properties.put("spring.datasource.url", "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
        properties.putAll(more);
        // Command-line arguments override the example's own configuration file.
        String[] arguments = properties.entrySet().stream()
                .map(each -> "--" + each.getKey() + "=" + each.getValue())
                .toArray(String[]::new);
        return new SpringApplicationBuilder(Application.class).sources(beans).run(arguments);
    }
}
