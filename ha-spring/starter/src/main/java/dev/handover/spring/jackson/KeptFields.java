package dev.handover.spring.jackson;

import dev.handover.spring.jackson.UnknownFields.Found;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonPointer;
import tools.jackson.core.util.JsonGeneratorDelegate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.util.TokenBuffer;

/**
 * Writes the unknown fields of a stored value into its successor. A new object gets those of the old object that it
 * continues, which is the first of these:
 *
 * <ol>
 *   <li>the same instance, wherever it is now, if it was in one place only;
 *   <li>the object of the same class that was in its place, unless that is still in use elsewhere. A place is a
 *       property or the key of a map. An index is none, so elements of lists and sets must have the same content.
 * </ol>
 *
 * <p>The fields of an old object that nothing continues are dropped only if the successor has no new object. A new one
 * may be a changed copy, so such a successor is refused.
 *
 * <p>Kept fields come first in their object. If a newer release has renamed a field and reads the old name as an alias,
 * the last one counts, which is the one that this release has written.
 */
final class KeptFields {
    /** A value as it is written: its JSON, and the object behind each JSON object. */
    private record Layout(JsonNode json, Map<JsonPointer, Object> objects) {
        static Layout of(ObjectWriter writer, Object value) {
            Map<JsonPointer, Object> objects = new HashMap<>();
            byte[] bytes = write(writer, value, objects, (place, out) -> {});
            return new Layout(JsonMapper.shared().readTree(bytes), objects);
        }
    }

    private final Layout before;
    private final Map<JsonPointer, Map<String, TokenBuffer>> kept;
    /** The place of each old object; null if it has several. */
    private final Map<Object, @Nullable JsonPointer> places = new IdentityHashMap<>();

    /** The fields that one of the values before this one could not pass on. */
    private final Set<String> lost = new TreeSet<>();

    private KeptFields(Layout before, Map<JsonPointer, Map<String, TokenBuffer>> kept) {
        this.before = before;
        this.kept = kept;
        before.objects.forEach((place, object) -> places.put(object, places.containsKey(object) ? null : place));
    }

    /** Remembers the value at once, because the application may modify it. */
    static KeptFields of(ObjectWriter writer, Object value, Found found) {
        KeptFields fields = new KeptFields(Layout.of(writer, value), new HashMap<>());
        fields.before.objects.forEach((place, object) -> fields.kept.put(place, found.fieldsOf(object)));
        return fields;
    }

    /** Returns the same fields as those of the objects of another value. */
    KeptFields movedTo(ObjectWriter writer, Object value) {
        Pairing pairing = new Pairing(Layout.of(writer, value));
        pairing.pair(JsonPointer.empty(), JsonPointer.empty());
        KeptFields next = new KeptFields(pairing.after, pairing.fields);
        next.lost.addAll(lost);
        kept.forEach((place, fields) -> {
            if (pairing.hasNewObject && !pairing.continued.contains(place)) {
                next.lost.addAll(fields.keySet());
            }
        });
        return next;
    }

    /** @param remedy the beginning of a sentence */
    static IllegalArgumentException refusal(Set<String> fields, String remedy) {
        return new IllegalArgumentException("the stored JSON has the fields " + fields
                + ", which this release lacks and"
                + " would erase. " + remedy + " on a release that has them. If they were removed on purpose, name them"
                + " in @JsonIgnoreProperties");
    }

    /** Returns the JSON of the successor. */
    byte[] write(ObjectWriter writer, Object value) {
        KeptFields next = movedTo(writer, value);
        if (!next.lost.isEmpty()) {
            throw refusal(
                    next.lost,
                    "Their object is gone, and a new one may be its copy. Hold objects that change in a map, or"
                            + " change the value");
        }
        return write(writer, value, new HashMap<>(), (place, out) -> next.kept
                .getOrDefault(place, Map.of())
                .forEach((name, content) -> {
                    if (!next.before.json.at(place).has(name)) {
                        content.serialize(out.writeName(name));
                    }
                }));
    }

    /** Writes a value, notes its objects, and calls the action at the start of each JSON object. */
    private static byte[] write(
            ObjectWriter writer,
            Object value,
            Map<JsonPointer, Object> objects,
            BiConsumer<JsonPointer, JsonGenerator> action) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator out = new JsonGeneratorDelegate(writer.createGenerator(bytes), false) {
            @Override
            public JsonGenerator writeStartObject(Object object) {
                super.writeStartObject(object);
                JsonPointer place = streamWriteContext().getParent().pathAsPointer();
                objects.put(place, object);
                action.accept(place, delegate);
                return this;
            }

            @Override
            public JsonGenerator writeStartObject(Object object, int size) {
                return writeStartObject(object);
            }
        }) {
            writer.writeValue(out, value);
        }
        return bytes.toByteArray();
    }

    /** Finds the fields for each object of one successor. */
    private final class Pairing {
        final Layout after;
        final Map<JsonPointer, Map<String, TokenBuffer>> fields = new HashMap<>();
        final Set<JsonPointer> continued = new HashSet<>();
        boolean hasNewObject;
        private final Map<Object, JsonPointer> inUse = new IdentityHashMap<>();

        Pairing(Layout after) {
            this.after = after;
            after.objects.forEach((place, object) -> inUse.put(object, place));
        }

        /** @param candidate the same place in the old value; null if there is none */
        void pair(JsonPointer place, @Nullable JsonPointer candidate) {
            JsonNode json = after.json.at(place);
            JsonPointer old = json.isObject() ? continued(after.objects.get(place), candidate) : candidate;
            if (json.isObject() && old != null) {
                fields.put(place, kept.getOrDefault(old, Map.of()));
                continued.add(old);
            } else if (json.isObject() && !(after.objects.get(place) instanceof Map)) {
                hasNewObject = true;
            }
            for (String name : json.propertyNames()) {
                pair(place.appendProperty(name), old == null ? null : old.appendProperty(name));
            }
            if (json.isArray()) {
                pairElements(place, json, old);
            }
        }

        private @Nullable JsonPointer continued(@Nullable Object object, @Nullable JsonPointer candidate) {
            Object old = before.objects.get(candidate);
            if (object == null ? old == null : object instanceof Map && old instanceof Map) {
                return candidate; // a wrapper with the name of a type, or a map, whose implementation may differ
            } else if (places.get(object) != null) {
                return places.get(object);
            }
            boolean hasMoved = places.get(old) != null && inUse.containsKey(old);
            return object != null && old != null && old.getClass() == object.getClass() && !hasMoved ? candidate : null;
        }

        private void pairElements(JsonPointer place, JsonNode array, @Nullable JsonPointer old) {
            JsonNode oldArray = old == null ? null : before.json.at(old);
            boolean isSame = array.equals(oldArray);
            Map<JsonNode, List<Integer>> oldIndexes = indexes(oldArray);
            Map<JsonNode, List<Integer>> newIndexes = indexes(array);
            newIndexes.forEach((element, indexes) -> {
                List<Integer> earlier = oldIndexes.getOrDefault(element, List.of());
                boolean isCertain = isSame || indexes.size() == 1 && earlier.size() == 1;
                for (int i = 0; i < indexes.size(); i++) {
                    pair(
                            place.appendIndex(indexes.get(i)),
                            old != null && isCertain ? old.appendIndex(earlier.get(i)) : null);
                }
            });
        }
    }

    private static Map<JsonNode, List<Integer>> indexes(@Nullable JsonNode array) {
        Map<JsonNode, List<Integer>> indexes = new HashMap<>();
        for (int i = 0; array != null && array.isArray() && i < array.size(); i++) {
            indexes.computeIfAbsent(array.get(i), any -> new ArrayList<>()).add(i);
        }
        return indexes;
    }
}
