package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Tier;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.spring.internal.lifecycle.ManagedLog;
import dev.handover.spring.internal.testing.CuttableStore;
import dev.handover.testkit.internal.memory.InMemoryConfigurationStore;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Classes that wrap an interface of Handover pass on all its methods: a default method that is forgotten would hide
 * what the wrapped object does.
 */
@Tag(Tier.SLOW)
class WrappersTest {
    private static final String HANDOVER = "dev.handover.";

    @Test
    void shouldPassOnEveryMethod() throws Exception {
        List<String> wrappers = new ArrayList<>();
        List<String> forgotten = new ArrayList<>();
        for (Class<?> type : classes()) {
            for (Class<?> wrapped : type.getInterfaces()) {
                if (wrapped.getName().startsWith(HANDOVER) && (type == ManagedLog.class || holds(type, wrapped))) {
                    wrappers.add(type.getSimpleName() + " of " + wrapped.getSimpleName());
                    forgotten.addAll(forgotten(type, wrapped));
                }
            }
        }
        assertThat(forgotten).isEmpty();
        assertThat(wrappers)
                .contains(
                        "CuttableStore of ConfigurationStore",
                        " of Membership",
                        " of RecordStore",
                        "CuttableTransport of Transport",
                        "Ear of TransportListener",
                        "ManagedLog of ReplicatedLog",
                        "ObservedSession of Session",
                        "ObservedStateMachine of StateMachine");
    }

    private static boolean holds(Class<?> type, Class<?> wrapped) {
        return Arrays.stream(type.getDeclaredFields())
                .filter(field -> !Modifier.isStatic(field.getModifiers()))
                .filter(field -> !field.getName().startsWith("this$")) // an enclosing object is not wrapped
                .map(Field::getType)
                .anyMatch(wrapped::isAssignableFrom);
    }

    private static List<String> forgotten(Class<?> type, Class<?> wrapped) throws NoSuchMethodException {
        List<String> forgotten = new ArrayList<>();
        for (Method method : wrapped.getMethods()) {
            if (!Modifier.isStatic(method.getModifiers())
                    && type.getMethod(method.getName(), method.getParameterTypes())
                            .getDeclaringClass()
                            .isInterface()) {
                forgotten.add(type.getName() + " does not pass on " + method);
            }
        }
        return forgotten;
    }

    /** Loads only classes that may be wrappers, because the libraries of some adapters are not here. */
    private static List<Class<?>> classes() {
        return ArchitectureTest.CLASSES.stream()
                .filter(type -> type.getRawInterfaces().stream()
                        .filter(implemented -> implemented.getName().startsWith(HANDOVER))
                        .anyMatch(implemented -> type.isEquivalentTo(ManagedLog.class)
                                || type.getFields().stream()
                                        .anyMatch(field -> field.getRawType().isAssignableTo(implemented.getName()))))
                .<Class<?>>map(JavaClass::reflect)
                .toList();
    }

    @Test
    void shouldCutTheStoreOfANodeWithItsConnection() {
        GroupId group = GroupId.of("orders");
        try (InMemoryConfigurationStore memory = new InMemoryConfigurationStore();
                CuttableStore connection = new CuttableStore(memory.connect());
                ConfigurationStore ofNode = connection.forNode(NodeId.of("a"), "default")) {
            assertThat(ofNode.read(group)).succeedsWithin(Memory.LONG);
            connection.cut(true);
            assertThat(ofNode.read(group)).failsWithin(Memory.LONG);
            assertThat(ofNode.records().read("live")).failsWithin(Memory.LONG);
            connection.cut(false);
            assertThat(ofNode.read(group)).succeedsWithin(Memory.LONG);
        }
    }
}
