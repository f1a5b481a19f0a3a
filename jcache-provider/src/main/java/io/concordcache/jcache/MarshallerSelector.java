package io.concordcache.jcache;

import io.concordcache.jcache.operation.EntryCodec;
import io.concordcache.raft.config.CacheSettings;
import io.concordcache.raft.config.ConcordSettings;
import io.concordcache.raft.marshal.ClassFilter;
import io.concordcache.raft.marshal.GraphOptions;
import io.concordcache.raft.marshal.MarshalException;
import io.concordcache.raft.marshal.MarshalInternals;
import io.concordcache.raft.marshal.Marshaller;
import io.concordcache.raft.marshal.StandardMarshaller;
import io.concordcache.raft.marshal.compress.CompressingMarshaller;
import io.concordcache.raft.marshal.format.ValueFormat;
import io.concordcache.raft.marshal.json.JsonMarshaller;
import io.concordcache.raft.marshal.key.KeyMarshaller;
import io.concordcache.raft.marshal.result.ResultMarshaller;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import javax.cache.CacheException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the marshallers of a cache: those in its configuration, or else the standard ones as the settings specify.
 */
final class MarshallerSelector {
    private static final Logger LOG = LoggerFactory.getLogger(MarshallerSelector.class);

    private MarshallerSelector() {}

    /** @throws CacheException if a library that the settings need is missing */
    static <K, V> EntryCodec<K, V> codec(
            String cacheName, ConcordConfiguration<K, V> configuration, ConcordCacheManager manager) {
        ConcordSettings settings = manager.settings();
        CacheSettings cacheSettings = settings.cacheSettings(cacheName);
        requireLibraries(cacheName, cacheSettings);
        List<Class<?>> types = new ArrayList<>(configuration.allowed());
        types.add(configuration.getKeyType());
        types.add(configuration.getValueType());
        StandardMarshaller standard = new StandardMarshaller(
                settings.classFilter(types.toArray(new Class<?>[0])), manager.getClassLoader(), settings.maxDepth());
        Marshaller keys = configuration.keyMarshaller();
        Marshaller values = configuration.valueMarshaller();
        if (values == null) {
            values = new DeclaredTypesMarshaller(
                    () -> manager.declaredTypes(cacheName),
                    declared -> forValues(standard, types, declared, cacheSettings, settings));
        } else if (cacheSettings.marshaller() != ValueFormat.JAVA) {
            LOG.warn("Cache '{}' has a valueMarshaller, so the setting marshaller does not apply to it", cacheName);
        }
        if (values instanceof StandardMarshaller own) {
            StandardMarshaller complete = keepingInheritedFields(own, settings);
            values = new ResultMarshaller(complete, complete);
        }
        return new EntryCodec<>(
                cacheName,
                configuration.getKeyType(),
                configuration.getValueType(),
                keys == null ? new KeyMarshaller(standard, configuration.getKeyType()) : keys,
                values);
    }

    private static StandardMarshaller keepingInheritedFields(StandardMarshaller standard, ConcordSettings settings) {
        return MarshalInternals.with(standard, GraphOptions.forValues(settings.maxValueBytes()));
    }

    private static Marshaller forValues(
            StandardMarshaller standard,
            List<Class<?>> configured,
            Set<Type> declared,
            CacheSettings cacheSettings,
            ConcordSettings settings) {
        StandardMarshaller wider = keepingInheritedFields(
                declared.isEmpty()
                        ? standard
                        : standard.declaring(ClassFilter.mentionedBy(declared.toArray(new Type[0]))),
                settings);
        Marshaller plain = switch (cacheSettings.marshaller()) {
            case JAVA -> wider;
            case JSON ->
                new JsonMarshaller(
                        wider,
                        Stream.<Type>concat(configured.stream(), declared.stream())
                                .toList());
        };
        return new ResultMarshaller(
                new CompressingMarshaller(
                        plain,
                        cacheSettings.compression(),
                        Math.toIntExact(cacheSettings.compressionThreshold()),
                        settings.maxValueBytes()),
                wider);
    }

    /** Fails early, rather than at the first value, if a compression or JSON library is missing. */
    static void requireLibraries(String cacheName, CacheSettings settings) {
        try {
            settings.compression().requireLibrary();
            if (settings.marshaller() == ValueFormat.JSON) {
                JsonMarshaller.requireLibrary();
            }
        } catch (MarshalException e) {
            throw new CacheException("the cache '" + cacheName + "' cannot be used here: " + e.getMessage(), e);
        }
    }
}
