package dev.handover.spring.jackson;

import dev.handover.logging.internal.Loggers;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.DeserializationProblemHandler;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.util.TokenBuffer;

/** Notices stored fields that this release does not know, and warns once for each. Any thread. */
final class UnknownFields extends DeserializationProblemHandler {
    private static final Logger LOG = Loggers.of("dev.handover.spring.jackson.JacksonCodec");
    private static final int MAX_NAMES = 1000;

    /** The unknown fields of one value. It is an attribute of the reader, whose mapper has the {@link #collector}. */
    static final class Found {
        private final Map<Object, Map<String, TokenBuffer>> byObject = new IdentityHashMap<>();
        /** The fields of the object that is being read. */
        private Map<String, TokenBuffer> present = new LinkedHashMap<>();

        Map<String, TokenBuffer> fieldsOf(@Nullable Object object) {
            return byObject.getOrDefault(object, Map.of());
        }
    }

    private final ObjectMapper mapper;
    private final Set<String> logged;
    private final Map<Class<?>, Set<String>> properties = new ConcurrentHashMap<>();
    private final AtomicLong count = new AtomicLong();

    /** @param logged the fields that need no further warning */
    UnknownFields(ObjectMapper mapper, Set<String> logged) {
        this.mapper = mapper;
        this.logged = logged;
    }

    /** Returns a number that changes whenever an unknown field is read. */
    long count() {
        return count.get();
    }

    /** Returns a module that assigns fields to their finished objects. A handler may see only a class or a builder. */
    static JacksonModule collector() {
        return new SimpleModule(UnknownFields.class.getName()).setDeserializerModifier(new ValueDeserializerModifier() {
            private static final long serialVersionUID = 1;

            @Override
            public ValueDeserializer<?> modifyDeserializer(
                    DeserializationConfig config, BeanDescription.Supplier bean, ValueDeserializer<?> reader) {
                return reader instanceof BeanDeserializerBase ? new Collector(reader) : reader;
            }
        });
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
            return false; // it has only a getter
        }
        if (context.getAttribute(Found.class) instanceof Found found) {
            found.present.put(name, context.bufferAsCopyOfValue(parser));
            return true;
        }
        count.incrementAndGet();
        if (logged.size() < MAX_NAMES && logged.add(type.getName() + "." + name)) {
            LOG.warn(
                    "Stored JSON has the field '{}', which this release's {} lacks. A shared map's compute keeps it,"
                            + " except in a list element that is replaced. It is lost in a put, and has no effect in a"
                            + " command. If a newer release has added it, upgrade this instance. If it was removed on"
                            + " purpose, name it in @JsonIgnoreProperties",
                    name,
                    type.getName());
        }
        return false;
    }
}
