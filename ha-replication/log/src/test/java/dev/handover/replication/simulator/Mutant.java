package dev.handover.replication.simulator;

import dev.handover.MutationFindings;
import dev.handover.replication.register.internal.RegisterHunt;
import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;

/** A mutated copy of the core or of the registers, compiled, with the simulator loaded over it. */
public final class Mutant {
    private Mutant() {}

    /** Returns one line that says which test or seed has found the mutation; empty if none has. */
    static String hunt(Mutation mutation, MutationFindings findings, long seeds, long steps)
            throws IOException, ReflectiveOperationException {
        try (URLClassLoader loader = new SimulatorFirst(compile(mutation))) {
            Map<String, Method> tests = new LinkedHashMap<>();
            for (String type : testClassesFor(mutation)) {
                Stream.of(loader.loadClass("dev.handover.replication." + type).getDeclaredMethods())
                        .filter(method -> method.isAnnotationPresent(Test.class))
                        .sorted(Comparator.comparing(Method::getName))
                        .forEach(method -> tests.put(type + "." + method.getName(), method));
            }
            List<String> candidates = new ArrayList<>(tests.keySet());
            LongStream.rangeClosed(1, seeds).forEach(seed -> candidates.add(String.valueOf(seed)));
            return findings.hunt(
                    mutation.name(),
                    candidates,
                    candidate -> tests.containsKey(candidate)
                            ? failureOf(tests.get(candidate))
                            : failureOf(loader, hunterFor(mutation).getName(), Long.parseLong(candidate), steps));
        }
    }

    /**
     * Returns one line that says what has found the mutation; empty if nothing has.
     *
     * @param hunter class with a public static method {@code hunt(long, long)} that looks at the core it was loaded
     *     with
     */
    public static String hunt(Mutation mutation, String hunter, long first, long second)
            throws IOException, ReflectiveOperationException {
        try (URLClassLoader loader = new SimulatorFirst(compile(mutation))) {
            return call(loader, hunter, first, second);
        }
    }

    /** Returns the failure of a seed on the mutant. A seed that also fails on the real core would prove nothing. */
    private static String failureOf(ClassLoader mutant, String hunter, long seed, long steps)
            throws ReflectiveOperationException {
        String failure = call(mutant, hunter, seed, steps);
        String control = failure.isEmpty() ? "" : call(Mutant.class.getClassLoader(), hunter, seed, steps);
        if (!control.isEmpty()) {
            throw new AssertionError(hunter + " fails without a mutation: " + control);
        }
        return failure;
    }

    private static String call(ClassLoader loader, String hunter, long first, long second)
            throws ReflectiveOperationException {
        return (String) loader.loadClass(hunter)
                .getMethod("hunt", long.class, long.class)
                .invoke(null, first, second);
    }

    private static Class<?> hunterFor(Mutation mutation) {
        if (SpareMutations.ALL.contains(mutation)) {
            return MutantHunt.WithSpare.class;
        } else if (FollowerLeaseMutations.ALL.contains(mutation)) {
            return MutantHunt.WithFollowerLeases.class;
        }
        return mutation.isOfRegisters() ? RegisterHunt.class : MutantHunt.class;
    }

    private static List<String> testClassesFor(Mutation mutation) {
        boolean simulatorOnly = Boolean.getBoolean("sim.mutation.simulatorOnly");
        if (SpareMutations.ALL.contains(mutation)) {
            return simulatorOnly ? List.of() : SpareMutations.TESTS;
        } else if (FollowerLeaseMutations.ALL.contains(mutation)) {
            return simulatorOnly
                    ? List.of()
                    : List.of("protocol.internal.FollowerLeaseTest", "protocol.internal.DirectCommitTest");
        }
        String tests = testsFor(mutation.name());
        return tests.isEmpty() ? List.of() : List.of(tests);
    }

    /** The class that tries the rule more often than worlds with random faults do; empty if there is none. */
    private static String testsFor(String mutation) {
        if (mutation.startsWith("v7-") || mutation.equals("v1-earlier-process")) {
            return "register.internal.ProposerTest";
        } else if (mutation.equals("v10-half-a-copy") || mutation.startsWith("v11-")) {
            return "register.internal.VotingNodeTest";
        } else if (mutation.contains("-ready-")) {
            return "simulator.ReadyLeaderStressTest";
        } else if (List.of("r6-no-union", "r16-any-member", "r16-asker-is-enough")
                .contains(mutation)) {
            return "protocol.internal.ReadConfirmationTest";
        } else if (mutation.startsWith("r16-lease")) {
            return "protocol.internal.LeaseProtocolTest";
        } else if (mutation.equals("r7-forgets-lost-members")) {
            return "protocol.internal.RemovalFromInSyncSetTest";
        } else if (mutation.startsWith("r7-policy")) {
            return "simulator.InSyncStressTest";
        } else if (mutation.equals("r23-waits-on")) { // in a world, the silent preferred one soon counts as lost
            return "protocol.internal.PreferenceTest";
        } else if (mutation.matches("e[23]-.*")) {
            return "protocol.internal.ElectionTest";
        } else if (mutation.matches("r3[45]-.*")) {
            return "protocol.internal.SlowPeerTest";
        } else if (mutation.startsWith("r25")) {
            return "protocol.internal.LongPauseTest";
        } else if (mutation.startsWith("r15-disk")) {
            return "protocol.internal.OwnDiskTest";
        }
        return mutation.startsWith("r15-") || mutation.startsWith("r23-") ? "simulator.PreferredLeaderStressTest" : "";
    }

    /** Returns the name of the test if it fails on the mutant, and otherwise an empty string. */
    private static String failureOf(Method test) throws ReflectiveOperationException {
        var constructor = test.getDeclaringClass().getDeclaredConstructor();
        constructor.setAccessible(true);
        test.setAccessible(true);
        try {
            test.invoke(constructor.newInstance());
            return "";
        } catch (InvocationTargetException e) {
            return test.getDeclaringClass().getSimpleName() + "." + test.getName();
        }
    }

    /** Compiles only the mutated file, so other files keep the constants that they have inlined. */
    private static Path compile(Mutation mutation) throws IOException {
        // A new directory, because classes of an earlier run would hide those of the build.
        Path home = Files.createDirectories(Path.of("target", "mutants"));
        Path classes = Files.createTempDirectory(home, mutation.name() + "-");
        Path original = mutation.sources().resolve(mutation.file());
        Path source = classes.resolve(original.getFileName());
        Files.writeString(source, mutation.applyTo(Files.readString(original)));
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        if (compiler == null) {
            throw new IllegalStateException("no Java compiler: run the profile mutation with a JDK");
        }
        StringWriter messages = new StringWriter();
        try (StandardJavaFileManager manager = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            boolean compiled = compiler.getTask(
                            messages,
                            manager,
                            null,
                            List.of(
                                    "-d",
                                    classes.toString(),
                                    "-proc:none",
                                    "-nowarn",
                                    "-cp",
                                    System.getProperty("java.class.path")),
                            null,
                            manager.getJavaFileObjects(source))
                    .call();
            if (!compiled) {
                throw new IllegalStateException("mutation " + mutation.name() + " does not compile: " + messages);
            }
        }
        return classes;
    }

    /** Loads the mutant, and everything of this module over it, itself. */
    private static final class SimulatorFirst extends URLClassLoader {
        static {
            registerAsParallelCapable();
        }

        SimulatorFirst(Path mutant) throws IOException {
            super(urls(mutant), Mutant.class.getClassLoader());
        }

        private static URL[] urls(Path mutant) throws IOException {
            List<URL> urls = new ArrayList<>();
            urls.add(mutant.toUri().toURL());
            for (String element : System.getProperty("java.class.path").split(File.pathSeparator)) {
                urls.add(Path.of(element).toUri().toURL());
            }
            return urls.toArray(URL[]::new);
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith("dev.handover.replication.")) {
                return super.loadClass(name, resolve);
            }
            synchronized (getClassLoadingLock(name)) {
                Class<?> loaded = findLoadedClass(name);
                return loaded != null ? loaded : findClass(name);
            }
        }
    }
}
