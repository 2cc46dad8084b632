package dev.handover.disposable;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Repetitions;
import dev.handover.harness.Child;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;

/** Runs processes of {@link LoneApplication}, with a database of PostgreSQL for each test. */
abstract class ApplicationsOnPostgres extends Testbed {
    /** Without the mark, the wait is more than 40 s. */
    private static final long SERVES_MILLIS = 30_000;

    final List<Child> all = new ArrayList<>();

    @BeforeAll
    static void startServer() throws IOException {
        startOnLoopback();
    }

    @AfterEach
    void killInstances() {
        all.forEach(Child::close);
    }

    Child start(String... jvmOptions) {
        Child child = image.of(LoneApplication.class, jvmOptions)
                .with(postgres.url(database), directory.toString())
                .errorsTo(logs.resolve(all.size() + ".log"))
                .limit(Pod.TIMEOUT.multipliedBy(3)) // a large state takes long
                .start();
        all.add(child);
        child.awaitLine("serves ");
        return child;
    }

    List<Child> startInSync(int count, String... jvmOptions) {
        List<Child> started =
                IntStream.range(0, count).mapToObj(i -> start(jvmOptions)).toList();
        awaitMembers(started.get(0), count);
        return started;
    }

    static void awaitMembers(Child child, int count) {
        Await.until(count + " members", () -> ask(child, "members").equals(String.valueOf(count)));
    }

    static void killAtOnce(List<Child> victims) {
        victims.forEach(child -> child.handle().destroyForcibly());
        victims.forEach(Child::kill);
    }

    static String ask(Child child, String command) {
        child.writeLine(command);
        return child.nextLine("an answer to " + command, line -> line.startsWith("answer "))
                .substring("answer ".length());
    }

    static void awaitWrites(Child child, int count) {
        for (int i = 0; i < count; i++) {
            child.nextLine("a write", line -> line.startsWith("put "));
        }
    }

    List<String> printed(String kind) {
        return all.stream()
                .flatMap(child -> child.lines().stream())
                .filter(line -> line.startsWith(kind + " "))
                .map(line -> line.substring(kind.length() + 1))
                .toList();
    }

    private void checkWritesOnANewInstance(int firstSuccessor, String... jvmOptions) throws IOException {
        Set<String> keys = Set.of(ask(start(jvmOptions), "keys").split(",", -1));
        assertThat(printed("put"))
                .isNotEmpty()
                .filteredOn(key -> !keys.contains(key))
                .as("lost")
                .isEmpty();
        assertThat(printed("number")).doesNotHaveDuplicates();
        assertThat(printed("failed")).isEmpty();
        for (int i = firstSuccessor; i < all.size(); i++) {
            assertThat(Files.readAllLines(logs.resolve(i + ".log"))).noneMatch(line -> line.contains(" ERROR "));
        }
    }

    /** @param together number of instances in each generation, of which the first is the successor */
    void checkNothingIsLost(String what, int firstSuccessor, int together, String... jvmOptions) throws IOException {
        checkWritesOnANewInstance(firstSuccessor, jvmOptions);
        List<Long> millis = IntStream.iterate(firstSuccessor, i -> i < all.size(), i -> i + together)
                .mapToObj(printed("serves")::get)
                .map(Long::valueOf)
                .sorted()
                .toList();
        figure(
                "%s: none of %d writes is lost; the next serves after %d ms (median), at most %d ms",
                what, printed("put").size(), millis.get(millis.size() / 2), millis.get(millis.size() - 1));
        assertThat(millis).allMatch(time -> time < SERVES_MILLIS);
    }

    /** Lets sixteen threads of the first instance write, so that they share commits, and checks what a kill leaves. */
    void writeConcurrentlyAndKill(List<Child> instances) throws IOException {
        ask(instances.get(0), "count 16");
        awaitWrites(instances.get(0), Repetitions.of(500, 10_000));
        killAtOnce(instances);

        checkWritesOnANewInstance(instances.size());
    }
}
