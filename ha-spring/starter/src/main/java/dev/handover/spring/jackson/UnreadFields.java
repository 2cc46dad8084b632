package dev.handover.spring.jackson;

import dev.handover.spring.jackson.JsonFormats.Format;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Finds the stored fields that would be lost although Jackson has not reported them, as beside {@code @JsonUnwrapped}
 * or in a class with its own deserializer. Such a field is missing when the value is written again, and its content has
 * no effect on the value. An alias or an omitted default is missing too, but has an effect.
 */
final class UnreadFields {
    /** Each trial reads the whole value. Further missing fields count as unread. */
    private static final int MAX_TRIALS = 100;

    private final ObjectMapper mapper;
    private final Format format;
    private final Set<String> excluded;

    /** @param excluded the names that the application drops on purpose */
    UnreadFields(ObjectMapper mapper, Format format, Set<String> excluded) {
        this.mapper = mapper;
        this.format = format;
        this.excluded = excluded;
    }

    Set<String> between(byte[] stored, byte[] written) {
        JsonNode tree = mapper.readTree(stored);
        Map<String, Integer> missing = new HashMap<>();
        forEachField(tree, (object, name) -> missing.merge(name, 1, Integer::sum));
        forEachField(mapper.readTree(written), (object, name) -> missing.merge(name, -1, Integer::sum));
        missing.values().removeIf(count -> count <= 0);
        Set<String> unread = new TreeSet<>();
        if (missing.isEmpty()) {
            return unread;
        }
        Object value = format.reader().readValue(mapper.writeValueAsBytes(tree));
        Set<List<Object>> tried = new HashSet<>(); // objects with the same names need one trial
        forEachField(tree, (object, name) -> {
            if (missing.containsKey(name)
                    && !unread.contains(name)
                    && (tried.size() == MAX_TRIALS
                            || (tried.add(List.of(name, Set.copyOf(object.propertyNames())))
                                    && !hasEffect(object, name, tree, value)))) {
                unread.add(name);
            }
        });
        return unread;
    }

    private void forEachField(JsonNode json, BiConsumer<ObjectNode, String> action) {
        if (json instanceof ObjectNode object) {
            for (String name : List.copyOf(object.propertyNames())) {
                if (!excluded.contains(name)) {
                    action.accept(object, name);
                    forEachField(object.get(name), action);
                }
            }
        } else {
            json.values().forEach(element -> forEachField(element, action));
        }
    }

    /** Tries two other contents, because a lenient deserializer may read one of them like the stored one. */
    private boolean hasEffect(ObjectNode object, String name, JsonNode tree, Object value) {
        JsonNode content = object.get(name);
        try {
            for (int other : new int[] {0, 73}) {
                object.put(name, other);
                if (!format.preserves(value, mapper.writeValueAsBytes(tree))) {
                    return true;
                }
            }
            return false;
        } catch (RuntimeException e) { // the application's deserializer has read the content, and refuses it
            return true;
        } finally {
            object.set(name, content);
        }
    }
}
