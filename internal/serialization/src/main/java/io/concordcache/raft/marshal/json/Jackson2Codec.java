package io.concordcache.raft.marshal.json;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.deser.ValueInstantiators;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import io.concordcache.raft.marshal.copy.FieldCopier;
import io.concordcache.raft.marshal.inspect.KotlinObjects;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Type;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The codec for Jackson 2, using the modules on the class path. Loaded only if that version is present. */
final class Jackson2Codec implements JsonCodec {
    private final ObjectMapper mapper = JsonMapper.builder()
            .findAndAddModules()
            .addModule(new Defaults())
            .visibility(PropertyAccessor.FIELD, Visibility.ANY)
            .enable(MapperFeature.PROPAGATE_TRANSIENT_MARKER)
            .disable(MapperFeature.USE_GETTERS_AS_SETTERS)
            .enable(SerializationFeature.WRITE_DATES_WITH_ZONE_ID)
            .disable(
                    SerializationFeature.FAIL_ON_EMPTY_BEANS,
                    SerializationFeature.WRITE_DATES_AS_TIMESTAMPS,
                    SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
            .disable(
                    DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
                    DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
            .build();

    @Override
    public byte[] write(Object value, Type type) throws IOException {
        return mapper.writerFor(mapper.constructType(type)).writeValueAsBytes(value);
    }

    @Override
    public @Nullable Object read(byte[] bytes, int from, Type type) throws IOException {
        return mapper.readValue(bytes, from, bytes.length - from, mapper.constructType(type));
    }

    @SuppressWarnings("serial") // never serialized
    private static final class Defaults extends SimpleModule {
        Defaults() {
            super("concord");
            addAbstractTypeMapping(Set.class, LinkedHashSet.class);
            setDeserializerModifier(new BeanDeserializerModifier() {
                @Override
                public JsonDeserializer<?> modifyDeserializer(
                        DeserializationConfig config, BeanDescription bean, JsonDeserializer<?> found) {
                    return KotlinObjects.isObject(bean.getBeanClass()) ? new KotlinObjectDeserializer(found) : found;
                }
            });
        }

        @Override
        public void setupModule(SetupContext context) {
            super.setupModule(context);
            context.addValueInstantiators(new ValueInstantiators.Base() {
                @Override
                public ValueInstantiator findValueInstantiator(
                        DeserializationConfig config, BeanDescription bean, ValueInstantiator found) {
                    Class<?> type = bean.getBeanClass();
                    Constructor<?> blank = found.canInstantiate() ? null : JsonCodec.blankConstructor(type);
                    return blank == null ? found : new BlankInstantiator(type, blank);
                }
            });
        }
    }

    @SuppressWarnings("serial") // never serialized
    private static final class BlankInstantiator extends ValueInstantiator.Base {
        private final Constructor<?> blank;

        BlankInstantiator(Class<?> type, Constructor<?> blank) {
            super(type);
            this.blank = blank;
        }

        @Override
        public boolean canCreateUsingDefault() {
            return true;
        }

        @Override
        public Object createUsingDefault(DeserializationContext context) {
            return FieldCopier.newInstance(blank);
        }
    }

    @SuppressWarnings("serial") // never serialized
    private static final class KotlinObjectDeserializer extends DelegatingDeserializer {
        KotlinObjectDeserializer(JsonDeserializer<?> delegate) {
            super(delegate);
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> delegate) {
            return new KotlinObjectDeserializer(delegate);
        }

        @Override
        public @Nullable Object deserialize(JsonParser parser, DeserializationContext context) throws IOException {
            Object copy = super.deserialize(parser, context);
            return copy == null ? null : KotlinObjects.resolve(copy);
        }
    }
}
