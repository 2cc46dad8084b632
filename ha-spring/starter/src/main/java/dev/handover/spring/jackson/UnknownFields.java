package dev.handover.spring.jackson;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import dev.handover.logging.internal.Loggers;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.AnnotationIntrospector;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.deser.DeserializationProblemHandler;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotationIntrospectorPair;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.util.TokenBuffer;

/** Notices stored fields that this release does not know, and warns once for each. Any thread. */
final class UnknownFields extends DeserializationProblemHandler {
    private static final Logger LOG = Loggers.of("dev.handover.spring.jackson.JacksonCodec");
    private static final int MAX_NAMES = 1000;

    /** The unknown fields of one value. It is an attribute of the reader, whose mapper is from {@link #collecting}. */
    static final class Found {
        final Set<String> names = new TreeSet<>();
        private final Map<Object, Map<String, TokenBuffer>> byObject = new IdentityHashMap<>();
        /** The fields of the object that is being read. */
        private Map<String, TokenBuffer> present = new LinkedHashMap<>();

        Map<String, TokenBuffer> fieldsOf(@Nullable Object object) {
            return byObject.getOrDefault(object, Map.of());
        }
    }

    private final ObjectMapper mapper;
    private final Set<String> logged;
    private final Set<String> excluded;
    private final Map<Class<?>, Set<String>> properties = new ConcurrentHashMap<>();

    /**
     * @param logged the fields that need no further warning
     * @param excluded gets the names that have only a getter
     */
    UnknownFields(ObjectMapper mapper, Set<String> logged, Set<String> excluded) {
        this.excluded = excluded;
        this.mapper = mapper;
        this.logged = logged;
    }

    /**
     * Returns a mapper that assigns fields to their finished objects, because a handler may see only a class or a
     * builder. It also reports those that {@code ignoreUnknown} covers, because that names no field.
     *
     * @param excluded gets the names that the application ignores explicitly
     */
    static ObjectMapper collecting(ObjectMapper mapper, Set<String> excluded) {
        AnnotationIntrospector own = mapper.deserializationConfig().getAnnotationIntrospector();
        AnnotationIntrospector attentive = new AnnotationIntrospectorPair(own, AnnotationIntrospector.nopInstance()) {
            private static final long serialVersionUID = 1;

            @Override
            public JsonIgnoreProperties.Value findPropertyIgnoralByName(MapperConfig<?> config, Annotated element) {
                JsonIgnoreProperties.Value ignored = super.findPropertyIgnoralByName(config, element);
                excluded.addAll(ignored.findIgnoredForDeserialization());
                return ignored.withoutIgnoreUnknown();
            }
        };
        ValueDeserializerModifier collector = new ValueDeserializerModifier() {
            private static final long serialVersionUID = 1;

            @Override
            public ValueDeserializer<?> modifyDeserializer(
                    DeserializationConfig config, BeanDescription.Supplier bean, ValueDeserializer<?> reader) {
                if (!(reader instanceof BeanDeserializerBase)) {
                    return reader;
                }
                excluded.addAll(bean.get().getIgnoredPropertyNames());
                var listed = config.getDefaultPropertyIgnorals(bean.getBeanClass());
                excluded.addAll(listed == null ? Set.of() : listed.findIgnoredForDeserialization());
                return new Collector(reader);
            }
        };
        return mapper.rebuild()
                .annotationIntrospector(attentive)
                .addModule(new SimpleModule(UnknownFields.class.getName()).setDeserializerModifier(collector))
                .build();
    }

    private static final class Collector extends DelegatingDeserializer {
        Collector(ValueDeserializer<?> reader) {
            super(reader);
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> reader) {
            return new Collector(reader);
        }

        @Override
        public Object deserialize(JsonParser parser, DeserializationContext context) {
            return collect(context, () -> super.deserialize(parser, context));
        }

        @Override
        public Object deserialize(JsonParser parser, DeserializationContext context, Object target) {
            return collect(context, () -> super.deserialize(parser, context, target));
        }

        private static Object collect(DeserializationContext context, Supplier<Object> read) {
            Found found = (Found) context.getAttribute(Found.class);
            Map<String, TokenBuffer> outer = found.present;
            found.present = new LinkedHashMap<>();
            Object object = read.get();
            found.byObject.putIfAbsent(object, found.present);
            found.present = outer;
            return object;
        }
    }

    @Override
    public boolean handleUnknownProperty(
            DeserializationContext context, JsonParser parser, ValueDeserializer<?> reader, Object owner, String name) {
        Class<?> type = owner instanceof Class<?> named ? named : owner.getClass();
        if (properties
                .computeIfAbsent(type, any -> ValueShapes.properties(mapper, type))
                .contains(name)) {
            excluded.add(name);
            return false;
        }
        if (context.getAttribute(Found.class) instanceof Found found) {
            found.names.add(name);
            found.present.put(name, context.bufferAsCopyOfValue(parser));
            return true;
        }
        if (logged.size() < MAX_NAMES && logged.add(type.getName() + "." + name)) {
            LOG.warn(
                    "Stored JSON has the field '{}', which this release's {} lacks. A shared map's compute keeps it"
                            + " or fails, and a put replaces it. Commands of another release that depend on it are"
                            + " refused. If a newer release has added it, upgrade this instance. If it was removed on"
                            + " purpose, name it in @JsonIgnoreProperties",
                    name,
                    type.getName());
        }
        return false;
    }
}
