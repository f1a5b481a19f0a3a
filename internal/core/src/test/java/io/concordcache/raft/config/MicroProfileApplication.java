package io.concordcache.raft.config;

import io.smallrye.config.EnvConfigSource;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.util.Map;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.spi.ConfigProviderResolver;

/** A class loader with its own MicroProfile Config. It is the context class loader until it is closed. */
public final class MicroProfileApplication extends ClassLoader implements AutoCloseable {
    private final Config config;

    public MicroProfileApplication(Map<String, String> file) {
        this(file, Map.of(), Map.of());
    }

    public MicroProfileApplication(
            Map<String, String> file, Map<String, String> variables, Map<String, String> system) {
        super(Thread.currentThread().getContextClassLoader());
        config = new SmallRyeConfigBuilder()
                .addDefaultInterceptors()
                .withProfile("prod")
                .withSources(
                        new PropertiesConfigSource(file, "application.properties", 250),
                        new EnvConfigSource(variables, 300),
                        new PropertiesConfigSource(system, "system", 400))
                .build();
        ConfigProviderResolver.instance().registerConfig(config, this);
        Thread.currentThread().setContextClassLoader(this);
    }

    @Override
    public void close() {
        Thread.currentThread().setContextClassLoader(getParent());
        ConfigProviderResolver.instance().releaseConfig(config);
    }
}
