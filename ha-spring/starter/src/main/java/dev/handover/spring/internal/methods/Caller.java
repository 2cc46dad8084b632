package dev.handover.spring.internal.methods;

import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.ClassUtils;

/** What calls a method, according to its declaration. Annotations are known by name, since all are optional. */
public enum Caller {
    /** The application or its scheduler. */
    APPLICATION,
    /** A web framework, which answers a normal return with success. */
    HTTP,
    /** A consumer of messages, which acknowledges a normal return. */
    BROKER;

    private static final Pattern OF_REQUESTS =
            Pattern.compile("RequestMapping|HttpExchange|HttpMethod|(Read|Write|Delete)Operation");
    private static final Pattern OF_MESSAGES = Pattern.compile(
            "MessageMapping|ServiceActivator|ApplicationModuleListener|PulsarReader|Incoming|Consume|(Kafka|Rabbit|Sqs)Handler");
    private static final Pattern OF_LISTENERS = Pattern.compile(".*Listeners?");
    private static final Set<String> CALLBACKS =
            Set.of("onMessage", "onMessageBatch", "onStreamMessage", "handleMessage");

    public static Caller of(Method method) {
        List<String> annotations =
                MergedAnnotations.from(method, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY).stream()
                        .map(annotation -> annotation.getType().getSimpleName())
                        .toList();
        if (annotations.stream().anyMatch(OF_REQUESTS.asMatchPredicate())) {
            return HTTP;
        }
        boolean listens = annotations.stream().anyMatch(OF_LISTENERS.asMatchPredicate())
                && !annotations.contains("EventListener"); // each instance has its own application events
        return listens || annotations.stream().anyMatch(OF_MESSAGES.asMatchPredicate()) || isCallback(method)
                ? BROKER
                : APPLICATION;
    }

    /** Returns whether the method is that of a listener interface, such as {@code MessageListener.onMessage}. */
    public static boolean isCallback(Method method) {
        return CALLBACKS.contains(method.getName())
                && ClassUtils.getAllInterfacesForClassAsSet(method.getDeclaringClass()).stream()
                        .flatMap(type -> Arrays.stream(type.getMethods()))
                        .anyMatch(declared -> declared.getName().equals(method.getName()));
    }
}
