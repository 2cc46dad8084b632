package dev.handover.spring.jackson;

import dev.handover.logging.internal.Loggers;
import java.util.Set;
import org.slf4j.Logger;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.DeserializationProblemHandler;

/** Warns of stored fields that this release drops, once for each. Any thread. */
final class UnknownFields extends DeserializationProblemHandler {
    private static final Logger LOG = Loggers.of("dev.handover.spring.jackson.JacksonCodec");
    private static final int MAX_NAMES = 1000;

    private final ObjectMapper mapper;
    private final Set<String> seen;

    /** @param seen the fields that need no further look */
    UnknownFields(ObjectMapper mapper, Set<String> seen) {
        this.mapper = mapper;
        this.seen = seen;
    }

    @Override
    public boolean handleUnknownProperty(
            DeserializationContext context, JsonParser parser, ValueDeserializer<?> reader, Object owner, String name) {
        Class<?> type = owner instanceof Class<?> named ? named : owner.getClass();
        if (seen.size() < MAX_NAMES
                && seen.add(type.getName() + "." + name)
                && !ValueShapes.properties(mapper, type).contains(name)) { // one with only a getter is written again
            LOG.warn(
                    "Stored JSON has the field '{}', which this release's {} lacks. It is lost when this instance writes"
                            + " the value again, and has no effect in a command. If a newer release has added it, upgrade"
                            + " this instance. If it was removed on purpose, name it in @JsonIgnoreProperties",
                    name,
                    type.getName());
        }
        return false;
    }
}
