package dev.handover.compatibility;

import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The promised types of one version. As text, it is stored as the changes since the version before:
 *
 * <pre>
 * dev.handover.Example
 * - abstract void close()
 * + void close()
 * </pre>
 *
 * @param types the declarations of each type, by its binary name
 */
record Api(SortedMap<String, SortedSet<Declaration>> types) {
    static Api empty() {
        return new Api(new TreeMap<>());
    }

    /** Returns the declarations of a type; none if it is not promised. */
    Set<Declaration> of(String type) {
        return types.containsKey(type) ? types.get(type) : Set.of();
    }

    /** Returns the next version. The lines are from {@link #changesSince}. */
    Api with(List<String> changes) {
        SortedMap<String, SortedSet<Declaration>> next = new TreeMap<>();
        types.forEach((type, declarations) -> next.put(type, new TreeSet<>(declarations)));
        String type = "";
        for (String line : changes) {
            if (line.matches("[\\w.$]+")) {
                type = line;
            } else if (type.isEmpty() || !apply(line, next.computeIfAbsent(type, name -> new TreeSet<>()))) {
                throw new IllegalArgumentException("'" + line + "' does not fit the earlier API of '" + type
                        + "'. Restore the lists of the releases from git");
            }
        }
        next.values().removeIf(Set::isEmpty);
        return new Api(next);
    }

    private static boolean apply(String line, Set<Declaration> declarations) {
        return line.startsWith("+ ")
                ? declarations.add(Declaration.parse(line.substring(2)))
                : line.startsWith("- ") && declarations.remove(Declaration.parse(line.substring(2)));
    }

    String changesSince(Api earlier) {
        SortedSet<String> names = new TreeSet<>(types.keySet());
        names.addAll(earlier.types.keySet());
        StringBuilder text = new StringBuilder();
        for (String type : names) {
            Set<Declaration> before = earlier.of(type);
            Set<Declaration> after = of(type);
            if (!before.equals(after)) {
                text.append(type).append('\n');
                before.stream().filter(one -> !after.contains(one)).forEach(one -> text.append("- " + one + "\n"));
                after.stream().filter(one -> !before.contains(one)).forEach(one -> text.append("+ " + one + "\n"));
            }
        }
        return text.toString();
    }
}
