package dev.handover.spring.internal.bluegreen;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Names routes by method and pattern, without a new string for each request. Clients cannot add names. Any thread. */
final class RouteNames {
    private static final List<String> METHODS = List.of("GET", "POST", "PUT", "PATCH", "DELETE", "HEAD", "OPTIONS");
    private static final int MAX_CACHED = 4096;

    private final Map<String, List<String>> names = new ConcurrentHashMap<>();

    /** Returns null without a route. Unknown paths reach the pattern of static resources, and are refused there. */
    @Nullable
    String of(String method, @Nullable Object matched, int status) {
        int place = METHODS.indexOf(method);
        if (matched == null || place < 0) {
            return null;
        }
        String pattern = matched.toString();
        if (status / 100 == 4 && pattern.equals("/**")) {
            return null;
        }
        List<String> known = names.get(pattern);
        if (known == null) {
            known = METHODS.stream().map(one -> one + " " + pattern).toList();
            if (names.size() < MAX_CACHED) {
                names.put(pattern, known);
            }
        }
        return known.get(place);
    }
}
