package io.concordcache.raft.marshal.json;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import io.concordcache.raft.marshal.copy.FieldCopier;
import io.concordcache.raft.marshal.inspect.KotlinObjects;
import java.lang.reflect.Constructor;
import java.lang.reflect.Type;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.deser.ValueInstantiators;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

/** The codec for Jackson 3, using the modules on the class path. Loaded only if that version is present. */
final class Jackson3Codec implements JsonCodec {
    private final ObjectMapper mapper = JsonMapper.builder()
            .findAndAddModules()
            .addModule(new Defaults())
            .changeDefaultVisibility(visibility -> visibility.withFieldVisibility(Visibility.ANY))
            .enable(MapperFeature.PROPAGATE_TRANSIENT_MARKER, MapperFeature.ALLOW_FINAL_FIELDS_AS_MUTATORS)
            .enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
            .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
            .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .build();

    @Override
    public byte[] write(Object value, Type type) {
        return mapper.writerFor(mapper.constructType(type)).writeValueAsBytes(value);
    }

    @Override
    public @Nullable Object read(byte[] bytes, int from, Type type) {
        return mapper.readValue(bytes, from, bytes.length - from, mapper.constructType(type));
    }

    @SuppressWarnings("serial") // never serialized
    private static final class Defaults extends SimpleModule {
        Defaults() {
            super("concord");
            addAbstractTypeMapping(Set.class, LinkedHashSet.class);
            setDeserializerModifier(new ValueDeserializerModifier() {
                @Override
                public ValueDeserializer<?> modifyDeserializer(
                        DeserializationConfig config, BeanDescription.Supplier bean, ValueDeserializer<?> found) {
                    return KotlinObjects.isObject(bean.getBeanClass()) ? new KotlinObjectDeserializer(found) : found;
                }
            });
        }

        @Override
        public void setupModule(SetupContext context) {
            super.setupModule(context);
            context.addValueInstantiators(new ValueInstantiators.Base() {
                @Override
                public ValueInstantiator modifyValueInstantiator(
                        DeserializationConfig config, BeanDescription.Supplier bean, ValueInstantiator found) {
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

    private static final class KotlinObjectDeserializer extends DelegatingDeserializer {
        KotlinObjectDeserializer(ValueDeserializer<?> delegate) {
            super(delegate);
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> delegate) {
            return new KotlinObjectDeserializer(delegate);
        }

        @Override
        public @Nullable Object deserialize(JsonParser parser, DeserializationContext context) {
            Object copy = super.deserialize(parser, context);
            return copy == null ? null : KotlinObjects.resolve(copy);
        }
    }
}
