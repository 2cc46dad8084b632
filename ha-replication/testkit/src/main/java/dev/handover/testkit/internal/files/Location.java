package dev.handover.testkit.internal.files;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A place in a {@link Volume}.
 *
 * @param names the names from the root on, without {@code .} and {@code ..}
 * @param text the path as the caller has written it, for messages
 */
record Location(List<String> names, String text) {

    /** Returns the place of a path that begins at the root, with or without a slash. */
    static Location of(String path) {
        return of(Arrays.asList(path.split("/", -1)), path);
    }

    /** Returns the place to which these names lead from the root. */
    static Location of(List<String> steps, String text) {
        List<String> names = new ArrayList<>(steps.size());
        for (String step : steps) {
            if (step.equals("..")) {
                if (!names.isEmpty()) {
                    names.remove(names.size() - 1);
                }
            } else if (!step.isEmpty() && !step.equals(".")) {
                names.add(step);
            }
        }
        return new Location(names, text);
    }

    boolean isRoot() {
        return names.isEmpty();
    }

    /** Returns the last name. The root has none. */
    String name() {
        return names.get(names.size() - 1);
    }
}
