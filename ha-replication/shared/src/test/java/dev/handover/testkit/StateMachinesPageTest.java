package dev.handover.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.NodeId;
import dev.handover.ProjectFiles;
import dev.handover.Tier;
import dev.handover.harness.Program;
import dev.handover.replication.HaNode;
import dev.handover.replication.StateMachine;
import dev.handover.testkit.internal.memory.InMemoryConfigurationStore;
import dev.handover.testkit.internal.memory.InMemoryNetwork;
import dev.handover.testkit.internal.memory.TestNodes;
import java.io.File;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The Java code of docs/rules/state-machines.md and the examples that it links to compile, and their tests pass. */
@Timeout(300)
@Tag(Tier.EXTENDED)
class StateMachinesPageTest {
    private static final Pattern CODE = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);
    private static final Pattern TYPE = Pattern.compile("^(?:public )?(?:final )?class (\\w+)", Pattern.MULTILINE);
    private static final Path EXAMPLES = ProjectFiles.ROOT.resolve("examples/state-machines");

    @TempDir
    Path directory;

    @Test
    @Tag(Tier.SYSTEM)
    void shouldCompileAndRunTheCodeOfThePage() throws Exception {
        List<String> arguments = new ArrayList<>();
        String classPath = directory + File.pathSeparator + System.getProperty("java.class.path");
        arguments.addAll(List.of("-proc:none", "-encoding", "UTF-8", "-Xlint:deprecation,unchecked,try", "-Werror"));
        arguments.addAll(List.of("-classpath", classPath, "-d", directory.toString()));
        Matcher code = CODE.matcher(ProjectFiles.page("rules/state-machines.md"));
        while (code.find()) {
            Matcher type = TYPE.matcher(code.group(1));
            assertThat(type.find()).as("a class in " + code.group(1)).isTrue();
            arguments.add(Files.writeString(directory.resolve(type.group(1) + ".java"), code.group(1))
                    .toString());
        }
        try (Stream<Path> examples = Files.list(EXAMPLES)) {
            examples.map(Path::toString).filter(file -> file.endsWith(".java")).forEach(arguments::add);
        }
        int compiled = ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new));
        assertThat(compiled).isZero();
        String output = Program.java("-cp", classPath, StateMachinesPageTest.class.getName())
                .limit(Duration.ofSeconds(200))
                .succeed();
        assertThat(output).contains("the shop has 1 order").contains("5 tests passed");
    }

    /** In the process that has the page's classes: opens the shop, and runs the tests. */
    public static void main(String[] arguments) throws Exception {
        try (InMemoryConfigurationStore store = new InMemoryConfigurationStore();
                InMemoryNetwork network = new InMemoryNetwork();
                HaNode node = new TestNodes()
                        .inMemory(HaNode.builder(NodeId.of("a")))
                        .configurationStore(store.connect())
                        .transport(network.transport())
                        .dataDirectory(Path.of("in-memory"))
                        .start()) {
            Object shop = made(Class.forName("Shop").getDeclaredConstructor(HaNode.class), node);
            call(
                    shop,
                    shop.getClass().getDeclaredMethod("order", String.class, String.class, int.class),
                    "1",
                    "tea",
                    2);
            System.out.println("the shop has " + call(shop, shop.getClass().getDeclaredMethod("orders")) + " order");
        }
        Constructor<?> stock = Class.forName("Stock").getDeclaredConstructor();
        StateMachineCheck.of(() -> stock(stock))
                .inThisJvmOnly()
                .run(Stream.of("tea", "cup", "tea").map(String::getBytes).toList());
        int passed = 0;
        for (String name : List.of("OrderBookTest", "UpgradeTest", "FailoverTest", "LockTest")) {
            Class<?> tests = Class.forName(name);
            for (Method method : tests.getDeclaredMethods()) {
                if (method.isAnnotationPresent(Test.class)) {
                    call(made(tests.getDeclaredConstructor()), method);
                    passed++;
                }
            }
        }
        System.out.println(passed + " tests passed");
    }

    private static StateMachine stock(Constructor<?> constructor) {
        try {
            return (StateMachine) made(constructor);
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private static Object made(Constructor<?> constructor, Object... arguments) throws Exception {
        constructor.setAccessible(true);
        return constructor.newInstance(arguments);
    }

    private static Object call(Object on, Method method, Object... arguments) throws Exception {
        method.setAccessible(true);
        return method.invoke(on, arguments);
    }
}
