package dev.handover.replication;

import dev.handover.Registration;
import dev.handover.Repetitions;
import dev.handover.TestEnvironment;
import dev.handover.testkit.internal.SimulatedProcess;
import dev.handover.testkit.internal.Simulator;
import dev.handover.testkit.internal.files.SimulatedDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;
import org.junit.jupiter.api.extension.TestInstancePreConstructCallback;
import org.junit.jupiter.api.extension.TestInstancePreDestroyCallback;

/** Gives each {@link Simulated} test a simulator, from before its fields are initialized until after its clean-up. */
public final class SimulatedTests implements TestInstancePreConstructCallback, TestInstancePreDestroyCallback {

    private static Simulator simulator;
    private static Registration inUse;
    private static Path root;
    private static int directories;

    /** Returns a new directory on the simulated disk. It replaces {@code @TempDir}, and a node in it is simulated. */
    public static Path directory() {
        if (simulator == null) {
            throw new IllegalStateException("no simulation runs; annotate the test's class with @Simulated");
        }
        try {
            return Files.createDirectory(root.resolve("temp-" + ++directories));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void preConstructTestInstance(TestInstanceFactoryContext factory, ExtensionContext context) {
        if (factory.getOuterInstance().isPresent()) {
            return; // a nested test shares the simulator of its outer instance
        }
        end(); // of a test that was left out, or whose constructor has failed
        simulator = new Simulator(Repetitions.seed());
        SimulatedProcess process = simulator.newProcess("jvm");
        root = process.mount(new SimulatedDisk());
        directories = 0;
        inUse = TestEnvironment.use(process);
    }

    @Override
    public void preDestroyTestInstance(ExtensionContext context) {
        end();
    }

    private static void end() {
        Simulator ending = simulator;
        if (ending != null) {
            simulator = null;
            inUse.close();
            ending.close();
        }
    }
}
