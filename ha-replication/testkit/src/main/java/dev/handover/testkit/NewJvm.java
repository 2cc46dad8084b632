package dev.handover.testkit;

import dev.handover.io.internal.FileSystemRules;
import dev.handover.replication.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs commands through a state machine in a separate process. */
final class NewJvm {
    /** Settings in which the process differs from most others. */
    static final List<String> SETTINGS =
            List.of("-Duser.language=tr", "-Duser.country=TR", "-Duser.timezone=Pacific/Kiritimati");

    private static final long LIMIT_SECONDS = 120;
    private static final String REMEDY = ". If the state machine cannot run there, call inThisJvmOnly()";

    /** The result of a run. The snapshot is empty if the state machine takes none. */
    record Run(List<Outcome> outcomes, byte[] snapshot) {}

    /**
     * Exit status of a process that iterates {@code Set.of} and {@code Map.of} in the same order as this one, by
     * chance. It would prove little.
     */
    private static final int SAME_ORDER = 3;

    private static final int MAX_STARTS = 20;

    /** The task for the new JVM; setOrder is null if any iteration order is accepted. */
    private record Order(Supplier<?> factory, ArrayList<byte[]> commands, long begunMillis, @Nullable Boolean setOrder)
            implements Serializable {}

    /** Returns the direction in which sets are iterated. Each JVM chooses it at random when it starts. */
    private static boolean setOrder() {
        return Set.of(1, 2).iterator().next() == 1;
    }

    private NewJvm() {}

    static Run run(Supplier<?> factory, List<CheckedCommand> log) {
        @Nullable Path directory = null;
        try {
            directory = Files.createTempDirectory("handover-check");
            Path order = directory.resolve("order");
            Path answer = directory.resolve("answer");
            Path output = directory.resolve("output");
            ArrayList<byte[]> commands = new ArrayList<>();
            log.forEach(command -> commands.add(command.payload()));
            long begunMillis = System.currentTimeMillis();
            for (int starts = 1; starts <= MAX_STARTS; starts++) {
                write(new Order(factory, commands, begunMillis, starts == MAX_STARTS ? null : setOrder()), order);
                if (start(order, answer, output)) {
                    break;
                }
            }
            return read(answer, log.size());
        } catch (IOException e) {
            throw new UncheckedIOException("the check in a new JVM failed" + REMEDY, e);
        } finally {
            delete(directory);
        }
    }

    private static void write(Order order, Path file) {
        try (ObjectOutputStream out = new ObjectOutputStream(Files.newOutputStream(file))) {
            out.writeObject(order);
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "a new JVM cannot be given the factory of state machines: " + e
                            + ". Use a constructor reference or a lambda that captures nothing, or call inThisJvmOnly()",
                    e);
        }
    }

    /** Runs the new JVM; returns false if another one must be started. */
    private static boolean start(Path order, Path answer, Path output) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.add("-XX:TieredStopAtLevel=1");
        command.addAll(SETTINGS);
        command.addAll(
                List.of("-cp", System.getProperty("java.class.path"), NewJvm.class.getName(), order + "", answer + ""));
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            if (!process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)) {
                throw new AssertionError(
                        "the check in a new JVM has not ended within " + LIMIT_SECONDS + " s" + REMEDY);
            }
            if (process.exitValue() == SAME_ORDER) {
                return false;
            }
            if (process.exitValue() != 0) {
                throw new AssertionError("the check in a new JVM failed" + REMEDY + ":\n" + Files.readString(output));
            }
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for the check in a new JVM", e);
        } finally {
            process.destroyForcibly();
        }
    }

    private static Run read(Path answer, int commands) throws IOException {
        try (DataInputStream in = new DataInputStream(Files.newInputStream(answer))) {
            List<Outcome> outcomes = new ArrayList<>();
            for (int i = 0; i < commands; i++) {
                outcomes.add(readOutcome(in));
            }
            return new Run(outcomes, in.readAllBytes());
        }
    }

    private static Outcome readOutcome(DataInputStream in) throws IOException {
        boolean rejected = in.readBoolean();
        byte[] answer = in.readNBytes(in.readInt());
        List<byte[]> messages = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            messages.add(in.readNBytes(in.readInt()));
        }
        return new Outcome(rejected, answer, messages);
    }

    private static void write(Outcome outcome, DataOutputStream out) throws IOException {
        out.writeBoolean(outcome.rejected());
        out.writeInt(outcome.answer().length);
        out.write(outcome.answer());
        out.writeInt(outcome.messages().size());
        for (byte[] message : outcome.messages()) {
            out.writeInt(message.length);
            out.write(message);
        }
    }

    private static void delete(@Nullable Path directory) {
        if (directory == null) {
            return;
        }
        try {
            for (String file : List.of("order", "answer", "output", "")) {
                FileSystemRules.current().deleteIfExists(directory.resolve(file));
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + directory, e);
        }
    }

    /** Runs in the new JVM: reads the task from the first file, and writes the result to the second. */
    public static void main(String[] files) throws IOException, ClassNotFoundException {
        Order order;
        try (ObjectInputStream in = new ObjectInputStream(Files.newInputStream(Path.of(files[0])))) {
            order = (Order) in.readObject();
        }
        if (order.setOrder != null && order.setOrder == setOrder()) {
            System.exit(SAME_ORDER);
        }
        while (System.currentTimeMillis() / 1000 == order.begunMillis / 1000) {
            // Until a clock in seconds shows another time.
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
        }
        MachineCopy<StateMachine> copy = new MachineCopy<>((StateMachine) order.factory.get(), null);
        try (DataOutputStream out = new DataOutputStream(Files.newOutputStream(Path.of(files[1])))) {
            int number = 0;
            for (byte[] command : order.commands) {
                Outcome outcome = copy.apply(new CheckedCommand(++number, command, CheckedCommand.text(command)));
                write(outcome, out);
            }
            byte[] snapshot = copy.snapshotBytes();
            out.write(snapshot == null ? new byte[0] : snapshot);
        }
    }
}
