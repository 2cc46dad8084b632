package dev.handover.replication.simulator;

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
import java.util.List;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;

/** A mutated copy of the core or of the registers, compiled, with the simulator loaded over it. */
public final class Mutant {
    private Mutant() {}

    /** One line that says what found it; empty if nothing did. */
    static String hunt(Mutation mutation, long seeds, long steps) throws IOException, ReflectiveOperationException {
        if (SpareMutations.ALL.contains(mutation)) {
            List<String> tests = Boolean.getBoolean("sim.mutation.simulatorOnly") ? List.of() : SpareMutations.TESTS;
            return hunt(mutation, tests, MutantHunt.WithSpare.class.getName(), seeds, steps);
        }
        if (FollowerLeaseMutations.ALL.contains(mutation)) {
            List<String> tests = Boolean.getBoolean("sim.mutation.simulatorOnly")
                    ? List.of()
                    : List.of("protocol.FollowerLeaseTest", "protocol.DirectCommitTest");
            return hunt(mutation, tests, MutantHunt.WithFollowerLeases.class.getName(), seeds, steps);
        }
        String hunter = mutation.isOfRegisters() ? "register.RegisterHunt" : "simulator.MutantHunt";
        return hunt(mutation, "dev.handover.replication." + hunter, seeds, steps);
    }

    /**
     * One line that says what found it; empty if nothing did.
     *
     * @param hunter class with a public static method {@code hunt(long, long)} that looks at the core it was loaded
     *     with
     */
    public static String hunt(Mutation mutation, String hunter, long first, long second)
            throws IOException, ReflectiveOperationException {
        String tests = testsFor(mutation.name());
        return hunt(mutation, tests.isEmpty() ? List.of() : List.of(tests), hunter, first, second);
    }

    private static String hunt(Mutation mutation, List<String> tests, String hunter, long first, long second)
            throws IOException, ReflectiveOperationException {
        Path classes = compile(mutation);
        try (URLClassLoader loader = new SimulatorFirst(classes)) {
            for (String name : tests) {
                String direct = failing(loader.loadClass("dev.handover.replication." + name));
                if (!direct.isEmpty()) {
                    return direct;
                }
            }
            return (String) loader.loadClass(hunter)
                    .getMethod("hunt", long.class, long.class)
                    .invoke(null, first, second);
        }
    }

    /** The class that tries the rule more often than worlds with random faults do; empty if there is none. */
    private static String testsFor(String mutation) {
        if (mutation.startsWith("v7-") || mutation.equals("v1-earlier-process")) {
            return "register.ProposerTest";
        } else if (mutation.equals("v10-half-a-copy") || mutation.startsWith("v11-")) {
            return "register.VotingNodeTest";
        } else if (mutation.contains("-ready-")) {
            return "simulator.ReadyLeaderStressTest";
        } else if (List.of("r6-no-union", "r16-any-member", "r16-asker-is-enough")
                .contains(mutation)) {
            return "protocol.ReadConfirmationTest";
        } else if (mutation.startsWith("r16-lease")) {
            return "protocol.LeaseProtocolTest";
        } else if (mutation.equals("r7-forgets-lost-members")) {
            return "protocol.RemovalFromInSyncSetTest";
        } else if (mutation.startsWith("r7-policy")) {
            return "simulator.InSyncStressTest";
        } else if (mutation.equals("r23-waits-on")) { // in a world, the silent preferred one soon counts as lost
            return "protocol.PreferenceTest";
        } else if (mutation.matches("e[23]-.*")) {
            return "protocol.ElectionTest";
        } else if (mutation.startsWith("r25")) {
            return "protocol.LongPauseTest";
        } else if (mutation.startsWith("r15-disk")) {
            return "protocol.OwnDiskTest";
        }
        return mutation.startsWith("r15-") || mutation.startsWith("r23-") ? "simulator.PreferredLeaderStressTest" : "";
    }

    /**
     * The first method of a test class that does not pass on the mutant; empty if all pass. For rules that worlds with
     * random faults try too rarely.
     */
    private static String failing(Class<?> tests) throws ReflectiveOperationException {
        var constructor = tests.getDeclaredConstructor();
        constructor.setAccessible(true);
        for (Method method : tests.getDeclaredMethods()) {
            if (method.isAnnotationPresent(Test.class)) {
                method.setAccessible(true);
                try {
                    method.invoke(constructor.newInstance());
                } catch (InvocationTargetException e) {
                    return tests.getSimpleName() + "." + method.getName();
                }
            }
        }
        return "";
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
